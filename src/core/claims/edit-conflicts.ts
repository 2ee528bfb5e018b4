/**
 * @module Compares the steps that edit parts of one file. Regular expressions and different file formats make it
 * impossible to compare the parts by name, so the edits are applied to a copy of the content instead.
 */
import { applyEdit, removeEdit } from "../../resources/framework/text/file-edit.ts";
import { groupBy } from "../../values/group-by.ts";
import { type Claimant, type FileEditor, getFileEditors } from "./instance-claims.ts";

/** Returns the content after an edit, or undefined if the edit is refused or depends on unknown values. */
const runEditor = ({ kind, object }: FileEditor<Claimant>, content: Buffer): Buffer | undefined =>
  applyEdit(kind, object, content);

const isSatisfied = (editor: FileEditor<Claimant>, content: Buffer | undefined): boolean =>
  content !== undefined && runEditor(editor, content)?.equals(content) === true;

/** An instance that stays in the configuration. */
type DeclaredEditor = Claimant & { readonly isUnchanged?: boolean };

/**
 * Returns a function that finds the declared instance whose edit would be undone by removing another instance's part
 * of the file (G4), such as an `ini` step for the key that a removed `line` step wrote.
 */
export function createSharedEditFinder<I extends DeclaredEditor>(
  declared: readonly I[],
): (removed: I) => I | undefined {
  const byFile = groupBy(declared.flatMap(getFileEditors), ({ file }) => file);
  return (instance) => {
    const [removed] = getFileEditors(instance);
    return removed && byFile.get(removed.file)?.find((other) => needsPartOf(other, removed))?.instance;
  };
}

/**
 * Checks whether a declared step depends on the part of a removed step. The host's content is not used, because a
 * saved plan must reach the same decision and must not store that content.
 */
function needsPartOf(declared: FileEditor<DeclaredEditor>, removed: FileEditor<Claimant>): boolean {
  const isUndoneBy = (one: FileEditor<Claimant>, other: FileEditor<Claimant>, content: Buffer): boolean =>
    !isSatisfied(one, removeEdit(other.kind, other.object, content) ?? content);
  // A part is shared if the edit of one step is enough to satisfy both.
  return [declared, removed].some((writer) => {
    const content = runEditor(writer, Buffer.alloc(0));
    if (!isSatisfied(declared, content) || !isSatisfied(removed, content)) return false;
    // A step with a planned change writes its part again, so a larger part around it can still be removed.
    return (
      isUndoneBy(declared, removed, content!) &&
      (declared.instance.isUnchanged === true || isUndoneBy(removed, declared, content!))
    );
  });
}
