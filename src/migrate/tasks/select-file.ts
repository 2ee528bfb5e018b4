/** @module Finds the files that a computed include, or `first_found`, can select. */
import { resolve } from "node:path";
import { call, type Expr, hcl, list, literal, literalValue, template } from "../expression/expr.ts";
import { asBool } from "../expression/parameter-types.ts";
import type { Frame } from "../frame.ts";
import { abandon, attempt, MigrationError } from "../migration-error.ts";
import { isYamlName } from "../project/role.ts";
import type { Task } from "../project/task.ts";
import { getEntries, getScalar, listItems, type YamlNode } from "../project/yaml-node.ts";
import { evaluateConstant } from "../variables/constant-values.ts";
import {
  type Folder,
  listBaseDirectories,
  listCandidates,
  listSearchDirectories,
} from "../variables/controller-files.ts";
import { requireValue } from "../variables/convert-value.ts";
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

/** Returns the terms of a task's `first_found` lookup, or undefined if it has none. */
export function findFirstFoundTerms(
  frame: Frame,
  task: Task,
  name: YamlNode | undefined,
): YamlNode | undefined {
  const call =
    /^\{\{\s*(?:lookup|query|q)\(\s*["'](?:ansible\.builtin\.)?first_found["']\s*,\s*(\w+)\s*(,\s*errors=["']ignore["']\s*)?\)\s*\}\}\s*$/;
  const [, variable, ignoresErrors] =
    [name, task.keywords.get("loop")].map((node) => call.exec(String(getScalar(node)))).find(Boolean) ?? [];
  if (variable === undefined) return task.keywords.get("with_first_found");
  const terms = listUpperLayers(frame)
    .find((layer) => layer.has(variable))
    ?.get(variable);
  if (typeof terms !== "object" || terms.kind === "encrypted")
    return abandon("The terms of first_found are computed. List the files in the task's vars.");
  if (!ignoresErrors) return terms;
  const entries = terms.kind === "map" ? terms.entries : new Map([["files", terms]]);
  return {
    ...terms,
    kind: "map",
    entries: new Map([...entries, ["skip", { ...terms, kind: "scalar", value: true }]]),
  };
}

/** Checks whether a file that a computed name matches contains variables or tasks, as the folder requires. */
function hasExpectedContent({ run: { project } }: Frame, folder: Folder, path: string): boolean {
  if (folder !== "vars" && folder !== "tasks") return true;
  if (!isYamlName(path)) return false;
  const root = attempt(() => project.files.readYaml(path));
  return root instanceof MigrationError || root.kind !== (folder === "vars" ? "list" : "map");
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
    const directories = (paths.length > 0 ? paths : ["."]).flatMap((path) =>
      listSearchDirectories(frame, folder).map((one) => resolve(one, String(path))),
    );
    for (const node of listItems(options.get("files"))) {
      if (isCertain) break;
      const written = convert(node);
      const [base, name] = splitBaseDirectory(frame, written) ?? [undefined, written];
      if (name.type === "list") abandon("The files of first_found are computed. List them in the task.");
      const found = new Map(listCandidates(frame, base ? [base] : directories, name));
      const known = evaluateConstant(frame, name);
      if (known === undefined)
        for (const [one, path] of found) if (!hasExpectedContent(frame, folder, path)) found.delete(one);
      if (found.size === 0) continue;
      isCertain = known !== undefined;
      names.push(isCertain ? literal(String(known)) : name);
      for (const [one, path] of found) if (!candidates.has(one)) candidates.set(one, path);
    }
  }
  const first = hcl(
    "string",
  )`concat([for name in ${list(names)} : name if contains(${list([...candidates.keys()])}, name)], [""])[0]`;
  return { name: names.length <= 1 ? (names[0] ?? literal("")) : first, candidates, isOptional, isCertain };
}

/** Builds the condition that the selected file exists. */
export const testSelection = ({ name, candidates, isCertain }: FileSelection): Expr =>
  isCertain || candidates.size === 0
    ? literal(isCertain)
    : call("bool", "contains", list([...candidates.keys()]), name);
