/** @module Test helpers that apply renames to files, as an editor would. */
import { writeFileSync } from "node:fs";
import { Workspace } from "../../workspace.ts";
import { type Declaration, listModuleDeclarations } from "../declarations.ts";
import type { SourceEdit } from "../moved-edits.ts";
import { rename } from "../rename.ts";

export function writeEdits(edits: readonly SourceEdit[]): void {
  for (const [file, inFile] of Map.groupBy(edits, ({ range }) => range.file)) {
    let text = "";
    let at = 0;
    for (const edit of [...inFile].sort((a, b) => a.range.start - b.range.start)) {
      if (edit.range.start < at) throw new Error(`Overlapping edits in ${file.name}`);
      text += file.text.slice(at, edit.range.start) + edit.text;
      at = edit.range.end;
    }
    writeFileSync(file.name, text + file.text.slice(at));
  }
}

/**
 * Renames the declarations of some kinds in the modules of a project, one after the other.
 *
 * @returns the number of renames
 */
export function renameAll(
  root: string,
  directories: readonly string[],
  kinds: readonly Declaration["kind"][],
  choose: (name: string) => string,
): number {
  const workspace = new Workspace();
  workspace.root = root;
  const list = () =>
    directories
      .flatMap((one) => listModuleDeclarations(workspace, one))
      .filter(({ kind }) => kinds.includes(kind));
  const { length } = list();
  for (let at = 0; at < length; at++) {
    const { name, range } = list()[at]!;
    const cursor = { document: workspace.getDocument(range.file.name)!, offset: range.start };
    writeEdits(rename(workspace, cursor, choose(name)));
  }
  return length;
}
