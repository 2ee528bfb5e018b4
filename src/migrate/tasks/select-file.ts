/** @module Finds the files that a computed include, or `first_found`, can select. */
import { relative, resolve } from "node:path";
import { type JinjaExpression, splitTemplate } from "../../lang/jinja/index.ts";
import { call, type Expr, hcl, list, literal, literalValue, template } from "../expression/expr.ts";
import { conditional, equals, firstValid } from "../expression/logic.ts";
import { asBool } from "../expression/parameter-types.ts";
import type { Frame } from "../frame.ts";
import { abandon, attempt, MigrationError } from "../migration-error.ts";
import { isYamlName } from "../project/role.ts";
import type { Task } from "../project/task.ts";
import {
  getEntries,
  getScalar,
  isConstant,
  listItems,
  scalarAt,
  type YamlNode,
} from "../project/yaml-node.ts";
import { evaluateConstant, sampleValues } from "../variables/constant-values.ts";
import {
  type Folder,
  findPath,
  listBaseDirectories,
  listCandidates,
  listSearchDirectories,
} from "../variables/controller-files.ts";
import { requireValue } from "../variables/convert-value.ts";
import { withJinjaErrors } from "../variables/jinja-call.ts";
import { printJinja } from "../variables/print-jinja.ts";
import { createScope, listUpperLayers } from "../variables/variable-scope.ts";

export interface FileSelection {
  /** The name of the selected file. It is not one of the candidates if no file exists. */
  readonly name: Expr;
  /** The paths by name. */
  readonly candidates: ReadonlyMap<string, string>;
  /** Whether the task is skipped if no file exists. */
  readonly isOptional: boolean;
  /** Whether a file certainly exists. */
  readonly isCertain: boolean;
}

/** Splits a name that starts with `role_path` or `playbook_dir`, so that no path of the controller reaches the output. */
function splitBaseDirectory(frame: Frame, name: Expr): readonly [string, Expr] | undefined {
  const expanded = frame.body.unit.expand(name);
  const [start, ...rest] =
    expanded.shape?.kind === "template" ? expanded.shape.parts : [String(literalValue(expanded))];
  const base = listBaseDirectories(frame).find(
    (one) => typeof start === "string" && start.startsWith(`${one}/`),
  );
  return base === undefined ? undefined : [base, template(String(start).slice(base.length + 1), ...rest)];
}

/** Prints a concatenation as a template, whose literal parts then limit the files that it may name. */
function printParts(node: JinjaExpression): string {
  if (node.kind === "binary" && node.operator === "~") return printParts(node.left) + printParts(node.right);
  const isText = node.kind === "literal" && typeof node.value === "string" && /^[\w./-]+$/.test(node.value);
  return isText ? String(node.value) : `{{ ${printJinja(node)} }}`;
}

/** Converts an argument of `first_found` to YAML. A variable that holds a list or a mapping becomes its definition. */
function toTerm(frame: Frame, at: YamlNode, node: JinjaExpression): YamlNode {
  const convert = (inner: JinjaExpression) => toTerm(frame, at, inner);
  if (node.kind === "list") return { ...at, kind: "list", items: node.items.map(convert) };
  if (node.kind === "dict")
    return {
      ...at,
      kind: "map",
      entries: new Map(
        node.entries.map(({ key, value }) => [String(getScalar(convert(key))), convert(value)]),
      ),
    };
  if (node.kind === "literal" && typeof node.value === "string") return scalarAt(at, node.value);
  const text = printJinja(node);
  const found = listUpperLayers(frame)
    .find((layer) => layer.has(text))
    ?.get(text);
  return typeof found === "object" && found.kind !== "encrypted" ? found : scalarAt(at, printParts(node));
}

/** Returns the terms of a value that consists of one `first_found` lookup, or undefined for any other value. */
export function parseFirstFound(frame: Frame, node: YamlNode | undefined): YamlNode | undefined {
  const text = String(getScalar(node)).trim();
  if (!node || !/^\{\{\s*(lookup|query|q)\(\s*["'](ansible\.builtin\.)?first_found["']/.test(text))
    return undefined;
  const [part, ...rest] = withJinjaErrors(frame, () => splitTemplate(text));
  const call = part?.kind === "expression" && rest.length === 0 ? part.expression : undefined;
  if (call?.kind !== "call" || call.callee.kind !== "name") return undefined;
  const options = new Map(call.keywords.map(({ name, value }) => [name, toTerm(frame, node, value)]));
  if (getScalar(options.get("errors")) === "ignore") options.set("skip", scalarAt(node, true));
  const terms = call.args.slice(1).flatMap((one) => listItems(toTerm(frame, node, one)));
  if (terms.length === 0) terms.push(...listItems(options.get("files")));
  const items = terms.map(
    (term): YamlNode => ({
      ...term,
      kind: "map",
      entries: new Map([...options, ...(term.kind === "map" ? term.entries : [["files", term] as const])]),
    }),
  );
  return { ...node, kind: "list", items };
}

/** Returns the terms of a task's `first_found` lookup, or undefined if it has none. */
export const findFirstFoundTerms = (
  frame: Frame,
  task: Task,
  name: YamlNode | undefined,
): YamlNode | undefined =>
  parseFirstFound(frame, name) ??
  parseFirstFound(frame, task.keywords.get("loop")) ??
  task.keywords.get("with_first_found");

/** Selects the `src` of a task with `first_found`. `source` is a name under which the task finds the file again. */
export function selectSource(
  frame: Frame,
  task: Task,
  terms: YamlNode,
): FileSelection & { readonly source: Expr } {
  const folder = task.module === "template" ? "templates" : "files";
  const selection = selectFile(frame, folder, terms);
  const name =
    literalValue(selection.name) === undefined
      ? frame.body.unit.defineLocal("first_found", selection.name)
      : selection.name;
  let source = literal("");
  for (const [one, path] of selection.candidates) {
    const found = [one, ...listBaseDirectories(frame).map((base) => relative(base, path))].find(
      (candidate) => !/^(\.\.)?\//.test(candidate) && findPath(frame, folder, candidate) === path,
    );
    source = conditional(
      equals(name, one),
      found ?? abandon(`${one} is outside the role and the playbook. Move it there.`),
      source,
    );
  }
  return { ...selection, name, source };
}

/** Checks whether a file that a computed name matches contains variables or tasks, as the folder requires. */
function hasExpectedContent({ run: { project } }: Frame, folder: Folder, path: string): boolean {
  if (folder !== "vars" && folder !== "tasks") return true;
  if (!isYamlName(path)) return false;
  const root = attempt(() => project.files.readYaml(path));
  if (root instanceof MigrationError) return true;
  if (folder === "vars") return root.kind !== "list";
  const isPlay = (node: YamlNode) =>
    node.kind === "map" && [...node.entries.keys()].some((key) => /^hosts$|\bimport_playbook$/.test(key));
  return root.kind !== "map" && !listItems(root).some(isPlay);
}

/** @param terms the name of a file, or the terms of `first_found` */
export function selectFile(frame: Frame, folder: Folder, terms: YamlNode): FileSelection {
  const scope = createScope(frame, false);
  const convert = (node: YamlNode): Expr => requireValue(scope, node, true).value;
  const [names, candidates] = [[] as Expr[], new Map<string, string>()];
  let [isOptional, isCertain] = [false, false];
  for (const term of listItems(terms)) {
    const options = term.kind === "map" ? getEntries(term) : new Map([["files", term]]);
    isOptional ||= options.has("skip") && literalValue(asBool(convert(options.get("skip")!))) === true;
    const paths = listItems(options.get("paths")).map(
      (node) => evaluateConstant(frame, convert(node)) ?? abandon("The paths of first_found are computed."),
    );
    const files = listItems(options.get("files")).map((node) => (isConstant(node) ? getScalar(node) : ""));
    if (term.kind === "map" && (/[,;:]/.test(paths.join("")) || /[,;]/.test(files.join(""))))
      abandon("One string holds several files or paths of first_found. Write them as a list.");
    const directories = listSearchDirectories(frame, folder).map((one) =>
      resolve(one, paths.length === 1 ? String(paths[0]) : "."),
    );
    // Ansible tries all files in one path before the next path.
    const prefixes = paths.length > 1 ? paths.map((path) => `${path}/`) : [""];
    for (const [prefix, node] of prefixes.flatMap((one) =>
      listItems(options.get("files")).map((file) => [one, file] as const),
    )) {
      if (isCertain) break;
      const file = convert(node);
      if (
        file.type === "list" ||
        file.type === "map" ||
        sampleValues(frame, file)?.some((one) => one && typeof one === "object")
      )
        abandon("The files of first_found are computed. List them in the task.");
      const written = prefix && !splitBaseDirectory(frame, file) ? template(prefix, file) : file;
      const [base, name] = splitBaseDirectory(frame, written) ?? [undefined, written];
      // A placeholder would match every file of the project.
      const isUnknown = frame.body.unit.needsManualValue(name);
      if (isUnknown && folder === "tasks")
        abandon("The name of the included file has no translation. Write it literally.");
      const isNarrowed = isUnknown && paths.length === 0 && name.shape === undefined;
      const searched = directories.filter((one) => !isNarrowed || one.endsWith(`/${folder}`));
      const found = new Map(listCandidates(frame, base ? [base] : searched, name));
      const known = evaluateConstant(frame, name);
      if (known === undefined)
        for (const [one, path] of found) if (!hasExpectedContent(frame, folder, path)) found.delete(one);
      if (found.size === 0) continue;
      isCertain = known !== undefined;
      names.push(isCertain ? literal(String(known)) : name);
      for (const [one, path] of found) candidates.getOrInsert(one, path);
    }
  }
  // Ansible skips a name that uses an undefined variable.
  const first = hcl(
    "string",
  )`concat([for name in ${list(names.map((one) => (one.shape?.kind === "template" ? firstValid(one, "") : one)))} : name if contains(${list([...candidates.keys()])}, name)], [""])[0]`;
  return { name: names.length <= 1 ? (names[0] ?? literal("")) : first, candidates, isOptional, isCertain };
}

/** Builds the condition that the selected file exists. */
export const testSelection = ({ name, candidates, isCertain }: FileSelection): Expr =>
  isCertain || candidates.size === 0
    ? literal(isCertain)
    : call("bool", "contains", list([...candidates.keys()]), name);
