/** @module Renames a step, handler, module, variable or local value in all files of the workspace. */
import { basename, dirname } from "node:path";
import {
  circuitCallArguments,
  formatFileAndLine,
  isInternalName,
  readyMadeDirectory,
  reservedVariableNames,
  validateName,
} from "../../../compiler/index.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { isInside } from "../../../platform/files/resolve-path.ts";
import { isIdentifier } from "../../../values/lexical-rules.ts";
import { isGenerated } from "../document.ts";
import type { Cursor, Workspace } from "../workspace.ts";
import { type Declaration, isSameTarget, type Target } from "./declarations.ts";
import { toPathTarget } from "./file-occurrences.ts";
import { ModuleIndex } from "./module-index.ts";
import { recordMove, type SourceEdit } from "./moved-edits.ts";
import type { Occurrence } from "./occurrence.ts";
import { RenameError } from "./rename-error.ts";
import {
  findConfiguredDirectory,
  findOccurrence,
  isTestFile,
  isVariableFile,
  listCandidateFiles,
  listOccurrences,
  searchOccurrences,
} from "./search.ts";
import { findTestedDirectory } from "./test-occurrences.ts";

const renamableKinds: readonly Target["kind"][] = ["step", "handler", "module", "variable", "local"];

/**
 * Returns the name at a cursor and its declaration.
 *
 * @throws RenameError if the name cannot be renamed
 */
export function prepareRename(
  workspace: Workspace,
  cursor: Cursor,
): { readonly range: SourceRange; readonly declaration: Declaration } {
  const index = new ModuleIndex(workspace);
  const { target, range } = findOccurrence(index, cursor) ?? {};
  if (target === undefined || range === undefined || !renamableKinds.includes(target.kind))
    throw new RenameError(
      "Only the steps, handlers, modules, variables and local values of a module can be renamed.",
    );
  const { kind, name, directory } = target;
  if (isInside(directory, readyMadeDirectory(".")))
    throw new RenameError(
      `The ${kind} ${quoted(name)} belongs to a ready-made module, which is read-only. To edit a copy, run "conn3x circuits copy ${basename(directory)}".`,
    );
  if (!isInside(directory, workspace.root))
    throw new RenameError(
      `The module ${directory} is outside the open folder, so its callers are unknown. Open a folder that contains the module and its callers.`,
    );
  const [declaration] = index.find(target);
  if (declaration === undefined)
    throw new RenameError(`The module declares no ${kind} named ${quoted(name)}.`);
  return { range, declaration };
}

/**
 * Returns the edits that rename the name at a cursor. No two of them overlap.
 *
 * @throws RenameError if the new name is invalid or taken, or if a reference could be missed
 */
export function rename(workspace: Workspace, cursor: Cursor, newName: string): readonly SourceEdit[] {
  const { declaration } = prepareRename(workspace, cursor);
  if (newName === declaration.name) return [];
  const index = new ModuleIndex(workspace);
  const paths = listCandidateFiles(workspace, declaration);
  checkFiles(index, paths, declaration);
  const own = searchOccurrences(index, paths, declaration);
  const nearby = [...new Set(own.map(({ range }) => range.file.name))].flatMap((path) =>
    listOccurrences(index, workspace.getDocument(path)!),
  );
  checkNewName(declaration, newName, own);
  checkUnused(index, declaration, newName, nearby);
  checkUnambiguous(index, declaration, own, nearby);
  const moves = recordMove(index, declaration, newName, nearby);
  const isReplaced = ({ file, start }: SourceRange) =>
    moves.some(({ range }) => range.file === file && range.start <= start && start < range.end);
  const renamed = own.filter(({ role, range }) => role !== "move" && !isReplaced(range));
  return [...renamed.map(({ range }) => ({ range, text: newName })), ...moves];
}

function checkNewName({ kind, circuit, range }: Declaration, name: string, own: readonly Occurrence[]): void {
  const isMember = circuit !== undefined && (kind === "step" || kind === "handler" || kind === "module");
  // The rules for a step's name include those for any other name.
  const problem = isMember || !isIdentifier(name) ? validateName("step", name, range)?.detail : undefined;
  if (problem !== undefined) throw new RenameError(`Invalid ${kind} name ${quoted(name)}. ${problem}`);
  const isArgument = own.some(({ role }) => role === "argument") && circuitCallArguments.includes(name);
  if (isInternalName(name) || (kind === "variable" && (isArgument || reservedVariableNames.includes(name))))
    throw new RenameError(`The name ${quoted(name)} has a special meaning in modules. Choose another name.`);
}

function checkUnused(
  index: ModuleIndex,
  { kind, directory, scope }: Declaration,
  name: string,
  nearby: readonly Occurrence[],
): void {
  const declared = index
    .listNamed(directory, name)
    .find((one) => one.kind === kind && (one.scope === scope || one.scope === "" || scope === ""));
  // All variables of a test file share one namespace.
  const inTest = nearby.find(
    ({ target, range }) =>
      kind === "variable" && target.kind === kind && target.name === name && isTestFile(range.file.name),
  );
  const taken = declared ?? inTest;
  if (taken !== undefined)
    throw new RenameError(
      `The name ${quoted(name)} is already used by the ${kind} at ${formatFileAndLine(taken.range)}. Choose another name.`,
    );
}

/** Refuses the rename if a test has a name that may or may not refer to the declaration. */
function checkUnambiguous(
  index: ModuleIndex,
  declaration: Declaration,
  own: readonly Occurrence[],
  nearby: readonly Occurrence[],
): void {
  const { kind, name } = declaration;
  const guess = own.find(({ role }) => role === "guess");
  if (guess !== undefined)
    throw new RenameError(
      `The string at ${formatFileAndLine(guess.range)} may name this ${kind}, because the test computes a name. Change that string first.`,
    );
  const shared = nearby.find(
    ({ target, range, role }) =>
      target.name === name &&
      role !== "guess" &&
      !isSameTarget(target, declaration) &&
      index.find(target).length > 0 &&
      own.some((one) => one.range.file === range.file && one.range.start === range.start),
  );
  if (shared !== undefined)
    throw new RenameError(
      `The name at ${formatFileAndLine(shared.range)} also refers to a ${shared.target.kind} of the module ${shared.target.directory}. Give each run its own value first.`,
    );
}

/** Refuses the rename if a file that the search cannot read completely may refer to the declaration. */
function checkFiles(index: ModuleIndex, paths: readonly string[], declaration: Declaration): void {
  const { workspace } = index;
  const { directory, name, kind } = declaration;
  const findModule = (path: string): string => {
    if (isTestFile(path)) return findTestedDirectory(index, path);
    return isVariableFile(path) ? findConfiguredDirectory(workspace, path) : dirname(path);
  };
  const isCaller = (path: string, text: string): boolean =>
    text.includes(basename(directory)) ||
    searchOccurrences(
      index,
      paths.filter((other) => other === path || dirname(other) === findModule(path)),
      toPathTarget(directory),
    ).length > 0;
  for (const path of paths) {
    if (isVariableFile(path) && kind !== "variable") continue;
    const text = workspace.readText(path);
    const isOwn = findModule(path) === directory;
    if (text === undefined) {
      if (isOwn) throw new RenameError(`Failed to read ${path}, which may refer to this ${kind}.`);
      continue;
    }
    const isMentioned = text.split(/[^\p{ID_Continue}-]+|__/u).includes(name);
    if ((!isOwn && !isMentioned) || isGenerated(text)) continue;
    const isJson = path.endsWith(".json");
    const error = isJson ? undefined : workspace.getDocument(path)?.syntaxErrors[0];
    if (isJson ? !isMentioned : error === undefined) continue;
    if (!isOwn && (kind === "local" || !isCaller(path, text))) continue;
    throw new RenameError(
      isJson
        ? `${path} contains ${quoted(name)}, but references in JSON files cannot be renamed. Change the name in that file first.`
        : `${error?.range ? formatFileAndLine(error.range) : path} has a syntax error, which could hide a reference. Fix it first.`,
    );
  }
}
