/** @module Finds the files and templates that tasks use, as Ansible does, and copies them to the output. */
import { basename, dirname, isAbsolute, join, relative, resolve } from "node:path";
import { escapeRegExp } from "../../lang/regexp/escape-regexp.ts";
import { isInside } from "../../platform/files/resolve-path.ts";
import { type Expr, literalValue, reference, type Scalar, template } from "../expression/expr.ts";
import { listBranches } from "../expression/logic.ts";
import type { Frame } from "../frame.ts";
import { abandon } from "../migration-error.ts";
import { evaluateConstant, listPossibleValues } from "./constant-values.ts";
import { factsSource } from "./special-variables.ts";

export type Folder = "files" | "templates" | "vars" | "tasks";

/** Returns the directories in which Ansible looks for a task's files, without their folders. */
export const listBaseDirectories = (frame: Frame): readonly string[] => [
  ...new Set([
    ...frame.roles.map(({ directory }) => directory),
    frame.directory,
    dirname(frame.play.play.path),
  ]),
];

export function listSearchDirectories(frame: Frame, folder: Folder): readonly string[] {
  const all = listBaseDirectories(frame).flatMap((base) => [join(base, folder), base]);
  return folder === "tasks" ? [frame.directory, ...all] : all;
}

/** Returns the path of a file or directory, or undefined if the project does not contain it. */
export const findPath = (frame: Frame, folder: Folder, name: string): string | undefined =>
  listSearchDirectories(frame, folder)
    .map((directory) => resolve(directory, name))
    .find((path) => frame.run.project.files.typeOf(path) !== undefined);

/** Returns the literals among which a value or the first element of a list chooses. Any other choice is undefined. */
function listChoices(frame: Frame, expr: Expr): readonly (Scalar | undefined)[] {
  const collection = /^\((local\.\w+)\)\[0\]$/.exec(expr.source)?.[1];
  return listBranches(frame.body.unit.expand(collection ? reference(collection) : expr))
    .flatMap((one) =>
      collection && one.shape?.kind === "list" ? one.shape.items.flatMap(listBranches) : [one],
    )
    .map(literalValue)
    .filter((one) => one !== null);
}

/** Returns a regular expression for the values that a part of a file name can have. */
function describePart(frame: Frame, part: string | Expr): string {
  const known = typeof part === "string" ? part : evaluateConstant(frame, part);
  if (known !== undefined) return escapeRegExp(String(known));
  const expr = frame.body.unit.expand(part as Expr);
  const possible = listPossibleValues(frame, expr);
  if (possible !== undefined) return `(?:${possible.map((one) => escapeRegExp(String(one))).join("|")})`;
  if (expr.shape?.kind === "template")
    return expr.shape.parts.map((one) => describePart(frame, one)).join("");
  const choices = listChoices(frame, expr);
  if (choices.every((one) => typeof one === "string")) return `(?:${choices.map(escapeRegExp).join("|")})`;
  const majors = frame.run.systems.map((facts) => facts.get("distribution_major_version") ?? "[^/]*");
  if (expr.source === `${factsSource}.distribution_version` && majors.length > 0)
    return `(?:${majors.join("|")})(?:\\.\\d+)*`;
  if (!expr.source.includes(factsSource)) return ".*";
  return /\.(distribution|os_family)$/.test(expr.source) ? "(?!main\\b)[A-Za-z !_]+" : "(?!main\\b)[^/]*";
}

/** Returns the files that a computed name may select, by their name. The first directory that has a name wins. */
export function listCandidates(
  frame: Frame,
  directories: readonly string[],
  name: Expr,
): ReadonlyMap<string, string> {
  const { files } = frame.run.project;
  const { shape } = frame.body.unit.expand(name);
  const known = evaluateConstant(frame, name);
  const start = known ?? (shape?.kind === "template" ? shape.parts[0] : "");
  const prefix = typeof start === "string" ? start.replace(/[^/]*$/, "") : "";
  const pattern = new RegExp(`^${describePart(frame, name)}$`);
  const found = new Map<string, string>();
  for (const directory of directories.map((one) => resolve(one, prefix)))
    for (const path of files.list(directory)) {
      const one = prefix + relative(directory, path);
      if (pattern.test(one) && !found.has(one)) found.set(one, path);
    }
  return found;
}

/** Returns the location of a project's file or directory, relative to the directory of the generated circuit. */
function getOutputName({ run: { project }, body: { role } }: Frame, path: string): string {
  const base = [role?.directory, role ? undefined : project.directory].find(
    (one) => one && isInside(path, one),
  );
  const name = base ? relative(base, path) : join("project", project.files.name(path));
  // Nothing may be copied next to a circuit file, where it could be read as part of the configuration.
  return /^(files|templates|roles|project)(\/|$)/.test(name) ? name : join("files", "root", name);
}

export const toOutputPath = (frame: Frame, path: string, suffix = ""): Expr =>
  template(reference("path.module", "string"), `/${getOutputName(frame, path)}${suffix}`);

/** Copies a file or a directory to the output, and returns its path there. */
export function copyToOutput(frame: Frame, path: string, isEncryptedAllowed = false): Expr {
  const { files } = frame.run.project;
  const contents = files.listCopied(path);
  const encrypted = isEncryptedAllowed ? undefined : contents.find((one) => files.isEncrypted(one));
  if (encrypted)
    abandon(
      `${files.name(encrypted)} is encrypted with Ansible Vault. Read it with provider::conn3x::ansible_vault in the secret_content of a file step.`,
    );
  for (const one of contents)
    frame.run.copies.set(join(frame.body.unit.directory, getOutputName(frame, one)), one);
  return toOutputPath(frame, path);
}

/** Returns the path of a file or directory that a task names literally. */
export const requirePath = (frame: Frame, folder: Folder, name: string): string =>
  findPath(frame, folder, name) ??
  abandon(
    `${isAbsolute(name) ? basename(name) : name} was not found inside the project. Add it, or change the path.`,
  );
