/** @module Finds the definition of a name and its references in all files of the workspace. */
import { dirname, join } from "node:path";
import { generatedModulesDirectory, selectSourceNames } from "../../../compiler/index.ts";
import { SourceFile, type SourceRange } from "../../../diagnostics/source.ts";
import { testFileSuffix } from "../../../test-runner/index.ts";
import { type Document, isGenerated } from "../document.ts";
import type { Cursor, Workspace } from "../workspace.ts";
import { isSameTarget, type Target } from "./declarations.ts";
import { listTemplateOccurrences } from "./file-occurrences.ts";
import { ModuleIndex } from "./module-index.ts";
import { listModuleOccurrences } from "./module-occurrences.ts";
import type { Occurrence } from "./occurrence.ts";
import { listTestOccurrences } from "./test-occurrences.ts";

export const isTestFile = (path: string): boolean => path.endsWith(testFileSuffix);
export const isVariableFile = (path: string): boolean => /\.tfvars(\.json)?$/.test(path);

export function listOccurrences(index: ModuleIndex, document: Document): readonly Occurrence[] {
  const path = document.file.name;
  if (path.endsWith(".json") || isGenerated(document.file.text)) return [];
  if (isTestFile(path)) return listTestOccurrences(index, document);
  if (selectSourceNames([path]).length > 0) return listModuleOccurrences(index, document);
  if (!isVariableFile(path)) return listTemplateOccurrences(document.file);
  const directory = findConfiguredDirectory(index.workspace, path);
  return document.body.items.flatMap((item): readonly Occurrence[] => {
    if (item.kind === "block") return [];
    const target = { kind: "variable", directory, scope: "", name: item.name } as const;
    return [{ target, range: item.nameRange, role: "reference" }];
  });
}

/** Returns the nearest module at or above a variable file, which may be in a folder such as `environments`. */
export function findConfiguredDirectory(workspace: Workspace, path: string): string {
  let directory = dirname(path);
  while (
    directory !== dirname(directory) &&
    selectSourceNames(workspace.listDirectory(directory)).length === 0
  )
    directory = dirname(directory);
  return directory;
}

/** Returns the innermost name at a cursor. A cursor at the end of a name is still in it. */
export const findOccurrence = (index: ModuleIndex, { document, offset }: Cursor): Occurrence | undefined =>
  listOccurrences(index, document)
    .filter(({ range, role }) => role !== "guess" && range.start <= offset && offset <= range.end)
    .sort((a, b) => b.range.start - a.range.start)[0];

/** Returns the configuration, test and variable files in a directory. */
function listFiles(directory: string, names: readonly string[]): readonly string[] {
  const others = names.filter((name) => !name.startsWith(".") && (isTestFile(name) || isVariableFile(name)));
  const sources = selectSourceNames(names.filter((name) => !name.endsWith("/")));
  return [...sources, ...others].map((name) => join(directory, name));
}

function listTree(workspace: Workspace, directory: string): readonly string[] {
  const names = workspace.listDirectory(directory);
  const skipped = ["node_modules/", `${generatedModulesDirectory}/`];
  return [
    ...listFiles(directory, names),
    ...names
      .filter((name) => name.endsWith("/") && !name.startsWith(".") && !skipped.includes(name))
      .flatMap((name) => listTree(workspace, join(directory, name.slice(0, -1)))),
  ];
}

/** Returns the files that can refer to a target. */
export function listCandidateFiles(workspace: Workspace, target: Target): readonly string[] {
  const { kind, directory } = target;
  const own = kind === "template variable" ? [directory] : [];
  const inModule = kind === "path" ? [] : listFiles(directory, workspace.listDirectory(directory));
  return [...new Set([...own, ...inModule, ...listTree(workspace, workspace.root)])];
}

/** Returns each occurrence of a target once, ordered by file and position. */
export function searchOccurrences(
  index: ModuleIndex,
  paths: readonly string[],
  target: Target,
): readonly Occurrence[] {
  const { workspace } = index;
  return paths.flatMap((path) => {
    if (target.kind !== "path" && !workspace.readText(path)?.includes(target.name.split(".").at(-1)!))
      return [];
    const document = workspace.getDocument(path);
    const all = document === undefined ? [] : listOccurrences(index, document);
    const matches = all.filter((one) => isSameTarget(one.target, target));
    return [...new Map(matches.map((one) => [one.range.start, one])).values()].sort(
      (a, b) => a.range.start - b.range.start,
    );
  });
}

export function findReferences(
  workspace: Workspace,
  cursor: Cursor,
  includeDeclaration: boolean,
): readonly SourceRange[] {
  const index = new ModuleIndex(workspace);
  const target = findOccurrence(index, cursor)?.target;
  if (target === undefined) return [];
  return searchOccurrences(index, listCandidateFiles(workspace, target), target)
    .filter(({ role }) => role !== "guess" && (includeDeclaration || role !== "declaration"))
    .map(({ range }) => range);
}

export function findDefinitions(workspace: Workspace, cursor: Cursor): readonly SourceRange[] {
  const index = new ModuleIndex(workspace);
  const { target, role } = findOccurrence(index, cursor) ?? {};
  if (target === undefined) return [];
  if (target.kind === "path") return findFile(index, target.name);
  const declared = index.find(target);
  if (declared.length > 0) return declared.map(({ range }) => range);
  const isTemplate = target.kind === "template variable";
  // The key that passes a variable to a template leads to its uses, and a use leads back to the key.
  const wanted = isTemplate && role === "declaration" ? "reference" : "declaration";
  const paths = isTemplate ? listCandidateFiles(workspace, target) : [cursor.document.file.name];
  return searchOccurrences(index, paths, target).flatMap((one) => (one.role === wanted ? one.range : []));
}

/** Returns the start of a file, or for a directory the circuits of its module. */
function findFile(index: ModuleIndex, path: string): readonly SourceRange[] {
  const circuits = index.listCircuits(path);
  if (circuits.length > 0) return circuits.map(({ range }) => range);
  const { workspace } = index;
  const document = workspace.hasFile(path)
    ? { file: new SourceFile(path, "") }
    : workspace.listModuleDocuments(path)[0];
  return document === undefined ? [] : [{ file: document.file, start: 0, end: 0 }];
}
