/** @module Translates YAML values and conditions, which may contain Jinja. */

import { hash } from "node:crypto";
import { join } from "node:path";
import { isTemplate, type JinjaExpression, parseExpression, splitTemplate } from "../../lang/jinja/index.ts";
import {
  call,
  type Expr,
  hcl,
  index,
  list,
  literal,
  literalValue,
  object,
  reference,
  type StaticType,
  template,
} from "../expression/expr.ts";
import { and } from "../expression/logic.ts";
import type { Binding, Scope } from "../frame.ts";
import { abandon } from "../migration-error.ts";
import type { Definition } from "../project/variable-file.ts";
import { listItems, locate, type YamlNode } from "../project/yaml-node.ts";
import { bind, derive, isUndefined } from "./binding.ts";
import { copyToOutput } from "./controller-files.ts";
import { replaceLookups } from "./controller-lookups.ts";
import { floatLiteral } from "./floats.ts";
import { callJinja, withJinjaErrors } from "./jinja-call.ts";
import { toText } from "./jinja-filters.ts";
import { convertCondition, convertExpression, isBoolean } from "./jinja-to-hcl.ts";
import { printJinja } from "./print-jinja.ts";

/** The name under which a play provides the password for Ansible Vault. */
export const vaultPasswordVariable = "the vault password";

const resultTypes: readonly (readonly [RegExp, StaticType])[] = [
  [
    /^(string|join|lower|upper|trim|replace|regex_replace|regex_escape|quote|basename|dirname|to_\w+|b64\w+|hash|password_hash|[lr]?strip|format|capitalize|title|indent|comment)$/,
    "string",
  ],
  [
    /^(list|split|splitlines|dict2items|sort|unique|flatten|difference|union|intersect|map|select|reject|selectattr|rejectattr|regex_findall|subelements|product|zip)$/,
    "list",
  ],
  [/^(int|length|count)$/, "number"],
  [/^(combine|items2dict)$/, "map"],
];

/** Returns the type of an expression that Jinja evaluates, as far as its last operation determines it. */
function inferType(node: JinjaExpression): StaticType {
  if (isBoolean(node)) return "bool";
  if (node.kind === "literal" && typeof node.value === "string") return "string";
  if (node.kind === "list") return "list";
  if (node.kind === "index" && /split(lines)?(\(.*\))?$/.test(printJinja(node.object))) return "string";
  if (node.kind === "binary" && node.operator === "~") return "string";
  if (node.kind === "binary" && node.operator === "+")
    return [node.left, node.right].map(inferType).find((type) => type !== "any") ?? "any";
  if (node.kind === "conditional" && node.otherwise && inferType(node.then) === inferType(node.otherwise))
    return inferType(node.then);
  const name =
    node.kind === "filter"
      ? node.name
      : node.kind === "call" && node.callee.kind === "attribute"
        ? node.callee.name
        : "";
  // The filter returns its default value unchanged, and numbers are not quoted in commands.
  if (node.kind === "filter" && /\bint$/.test(name)) {
    const given = [...node.args, ...node.keywords.map(({ value }) => value)];
    if (given.some((one) => one.kind !== "literal" || typeof one.value === "string")) return "any";
  }
  return resultTypes.find(([pattern]) => pattern.test(name.replace("ansible.builtin.", "")))?.[1] ?? "any";
}

/**
 * Translates a string that may contain Jinja.
 *
 * @param isName whether the result is a path or a name
 */
export function convertString(scope: Scope, written: string, isName = false): Binding {
  const text = /\bendraw\b/.test(written)
    ? written
    : written.replace(/\{[{%].*?([}%]\}|$)/gs, (code) => replaceLookups(scope.frame, code));
  if (!isTemplate(text)) return bind(literal(text));
  const parts = withJinjaErrors(scope.frame, () => splitTemplate(text));
  const [first] = parts;
  const newline = text.endsWith("\n") ? "\n" : "";
  const converted = parts.some(({ kind }) => kind === "statement")
    ? [undefined]
    : parts.map((part) =>
        part.kind === "expression"
          ? convertExpression(scope, part.expression)
          : bind(literal(part.kind === "text" ? part.text : "")),
      );
  if (parts.length === 1 && first?.kind === "expression") {
    // Ansible restores a final newline only if the result is a string.
    const [only] = converted;
    if (only && (newline === "" || !["string", "any"].includes(only.value.type))) return only;
    if (only?.value.type !== "string") return callJinja(scope, text, inferType(first.expression));
  }
  const isPath =
    isName ||
    (!/\s/.test(text.replace(/\{\{.*?\}\}/gs, "")) &&
      parts.some((part) => part.kind === "text" && part.text.includes("/")));
  const missing = converted.find((one) => one && isUndefined(one));
  if (missing) return missing;
  const texts = converted.map((one) => one && toText(one, isPath));
  if (!texts.includes(undefined) && !/\n\n$/.test(text))
    return derive(template(...(texts as Expr[]), newline), ...(converted as Binding[]));
  if (parts.some(({ kind }) => kind === "statement")) return callJinja(scope, text);
  return { ...callJinja(scope, text, "string"), requires: and(...converted.map((one) => one?.defined)) };
}

/** Translates the key of a dictionary. Ansible renders a key when it becomes a value, as in the item of a loop. */
export function convertKey(scope: Scope, key: string): Binding {
  if (isTemplate(key))
    scope.frame.run.outcomes.notes.add(
      "Jinja in the keys of a dictionary is always rendered, and the keys are then sorted. Ansible renders such a key for the item of a loop, but not in a template or a filter.",
    );
  return convertString(scope, key, true);
}

/** Translates a YAML value. */
export function convertValue(scope: Scope, node: Definition, isName = false): Binding {
  if (node.kind === "encrypted")
    return bind(
      index(hcl("any")`yamldecode(${decrypt(scope, copyToOutput(scope.frame, node.path, true))})`, node.name),
    );
  if (node.kind === "list") {
    const items = node.items.map((item) => convertValue(scope, item, isName));
    return derive(list(items.map(({ value }) => value)), ...items);
  }
  if (node.kind === "map") {
    const entries = [...node.entries].map(
      ([key, value]) => [key, convertValue(scope, value, /^(name|path|src|dest)$/.test(key))] as const,
    );
    const keys = [...node.entries.keys()];
    if (keys.some((key) => isTemplate(key))) {
      const names = keys.map((key) => convertKey(scope, key));
      const pairs = entries.map(([, { value }], at) => hcl("any")`${names[at]!.value} = ${value}`.source);
      return derive(reference(`{${pairs.join(", ")}}`, "map"), ...names, ...entries.map(([, one]) => one));
    }
    const { keyOrders, sortedKeys } = scope.frame.body.unit;
    (keys.join("\n") === keys.toSorted().join("\n") ? sortedKeys : keyOrders).add(list(keys).source);
    return derive(
      object(new Map(entries.map(([key, { value }]) => [key, value]))),
      ...entries.map(([, binding]) => binding),
    );
  }
  if (node.tag === "vault") return bind(decrypt(scope, saveEncryptedValue(scope, String(node.value))));
  if (node.tag === "float") return bind(floatLiteral(String(node.value)));
  const line = node.source.lines[node.line - 1] ?? "";
  if (node.tag === "number" && !/mode|perm|mask/.test(line))
    scope.frame.run.outcomes.notes.add(
      `The unquoted value at ${locate(node)} stays as it is written. Ansible converts it to a number, so that 0644 becomes 420 and 1.10 becomes 1.1.`,
    );
  return typeof node.value === "string" && node.tag !== "unsafe"
    ? convertString(scope, node.value, isName)
    : bind(literal(node.value));
}

const decrypt = (scope: Scope, path: Expr): Expr =>
  call("string", "provider::conn3x::ansible_vault", path, scope.lookup(vaultPasswordVariable).value);

function saveEncryptedValue({ frame }: Scope, text: string): Expr {
  const name = `files/vault/${hash("sha256", text).slice(0, 12)}.vault`;
  frame.run.copies.set(join(frame.body.unit.directory, name), Buffer.from(text));
  return template(reference("path.module", "string"), `/${name}`);
}

/** Translates a value that must be defined. */
export function requireValue(scope: Scope, node: YamlNode, isName = false): Binding {
  const binding = convertValue(scope, node, isName);
  return isUndefined(binding)
    ? abandon(`The value at ${locate(node)} uses a variable that is not defined.`)
    : binding;
}

/** Translates the value of a keyword such as `when`: a condition without delimiters, or a list of them. */
export function convertConditions(scope: Scope, node: YamlNode): Expr {
  let all = literal(true);
  for (const item of listItems(node)) {
    if (item.kind !== "scalar") abandon(`The condition at ${locate(item)} is not a string.`);
    const text = String(item.value ?? true)
      .trim()
      .replace(/^\{\{((?:(?!\}\}).)*)\}\}$/s, "$1");
    if (isTemplate(text))
      abandon(`The condition at ${locate(item)} contains {{ }}. Refer to the variables directly.`);
    const parsed = withJinjaErrors(scope.frame, () => parseExpression(replaceLookups(scope.frame, text)));
    all = and(all, convertCondition(literalValue(all) === true ? scope : scope.guarded(), parsed));
    if (literalValue(all) === false) break;
  }
  return all;
}
