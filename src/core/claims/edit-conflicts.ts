/**
 * @module Compares the steps that edit parts of one file. Regular expressions and different file formats make it
 * impossible to compare the parts by name, so the edits are applied to a copy of the content instead.
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { applyEdit, removeEdit } from "../../resources/framework/text/file-edit.ts";
import { groupBy } from "../../values/group-by.ts";
import { describeInstance, diagnosticLocation, type PlannedInstance } from "../objects/planned-instance.ts";
import { type Claimant, type FileEditor, getFileEditors } from "./instance-claims.ts";

type PlannedEditor = FileEditor<PlannedInstance>;

/** Returns the content after an edit, or undefined if the edit is refused or depends on unknown values. */
const runEditor = ({ kind, object }: FileEditor<Claimant>, content: Buffer): Buffer | undefined =>
  applyEdit(kind, object, content);

const isSatisfied = (editor: FileEditor<Claimant>, content: Buffer | undefined): boolean =>
  content !== undefined && runEditor(editor, content)?.equals(content) === true;

/**
 * Returns an error for each file whose edits undo or prevent each other (G1). A file is only checked if one of its
 * steps has a planned change, because all other edits are known to hold.
 */
export function findEditConflicts(instances: readonly PlannedInstance[]): readonly Diagnostic[] {
  if (instances.every(({ currentFiles }) => currentFiles === undefined)) return [];
  return [...groupBy(instances.flatMap(getFileEditors), ({ file }) => file).values()].flatMap((editors) => {
    const [current] = editors.flatMap(({ instance, path }) => instance.currentFiles?.[path] ?? []);
    if (current === undefined || editors.length < 2) return [];
    // A step has more predecessors than every step that it depends on.
    const rank = ({ instance }: PlannedEditor) => instance.loaded?.allPredecessors.length ?? 0;
    const [ordered, empty] = [editors.toSorted((a, b) => rank(a) - rank(b)), Buffer.alloc(0)];
    const { content = empty } = current;
    // An edit that the file refuses may be prevented by the part that another step has already written.
    const isRefused = (editor: PlannedEditor) =>
      editor.instance.currentFiles !== undefined && runEditor(editor, content) === undefined;
    const pair =
      findConflictingPair(ordered, content) ??
      (ordered.some(isRefused) ? findConflictingPair(ordered, empty) : undefined);
    return pair === undefined ? [] : [editConflictError(...pair)];
  });
}

/** Applies the edits in order, and returns the first two that cannot both hold. The earlier step comes first. */
function findConflictingPair(
  editors: readonly PlannedEditor[],
  original: Buffer,
): readonly [PlannedEditor, PlannedEditor] | undefined {
  const applied: { readonly editor: PlannedEditor; readonly content: Buffer }[] = [];
  let content = original;
  for (const editor of editors) {
    const edited = runEditor(editor, content);
    if (edited !== undefined) {
      content = edited;
      applied.push({ editor, content });
    } else if (runEditor(editor, original) !== undefined) {
      // The edit works on the host's content, so an earlier edit prevents it.
      return [applied.find((one) => runEditor(editor, one.content) === undefined)!.editor, editor];
    }
  }
  for (const [i, { editor, content: afterOwnEdit }] of applied.entries()) {
    if (afterOwnEdit === content || isSatisfied(editor, content) || !isSatisfied(editor, afterOwnEdit))
      continue;
    return [editor, applied.slice(i + 1).find((later) => !isSatisfied(editor, later.content))!.editor];
  }
  return undefined;
}

function editConflictError(earlier: PlannedEditor, later: PlannedEditor): Diagnostic {
  const hasSensitivePath = [earlier, later].some(({ instance }) =>
    instance.marks.some(
      ({ path: [step] }) => step === undefined || ("attribute" in step && step.attribute === "path"),
    ),
  );
  return errorDiagnostic(
    "conflicting-file-edits",
    "Conflicting file edits",
    `On ${later.hostName}, ${describeInstance(earlier.instance)} and ${describeInstance(later.instance)} edit the same part of ${hasSensitivePath ? "a file" : later.path}, and the file cannot satisfy both steps. Manage that part in only one step, or narrow the key or regular expression of one of them.`,
    diagnosticLocation(later.instance),
  );
}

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
