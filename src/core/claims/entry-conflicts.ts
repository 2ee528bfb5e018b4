/**
 * @module Compares the requirements from `occupies.pathClaims` with other steps on the same path: an entry in a system
 * file with a step that edits the file, and the targets of a link.
 */
import { posix } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint } from "../../host/login/index.ts";
import { applyEdit } from "../../resources/framework/text/file-edit.ts";
import { groupBy } from "../../values/group-by.ts";
import { at } from "../../values/path.ts";
import { hasSensitivePath, type PathRequirement } from "../objects/path-conflicts.ts";
import { areUnchanged, describeInstance, diagnosticLocation } from "../objects/planned-instance.ts";
import { type Claimant, type FileEditor, getFileEditors } from "./instance-claims.ts";

/** Returns the content of a file with an entry in effect. */
export type EntryEdit = (content: Buffer) => Buffer;

/** Returns a key that identifies a file by its resolved path and its host. */
export const getFileKey = ({ path, host }: PathRequirement): string => `${path} ${host}`;

/** The content on which entries and edits are compared. */
export const emptyFile = Buffer.alloc(0);

/** Returns the content after a step's edit. A refused edit leaves the content unchanged. */
export const applyEditOrKeep = ({ kind, object }: FileEditor<Claimant>, content: Buffer): Buffer =>
  applyEdit(kind, object, content) ?? content;

/** Checks whether an entry and an edit still change the file after each of them has been applied twice. */
function undoEachOther(entry: EntryEdit, editor: FileEditor<Claimant>): boolean {
  const runBoth = (content: Buffer) => applyEditOrKeep(editor, entry(content));
  const settled = runBoth(runBoth(emptyFile));
  return !entry(settled).equals(settled);
}

const resolveTarget = ({ written, leadsTo }: PathRequirement): string | undefined =>
  leadsTo && posix.resolve(posix.dirname(written), leadsTo);

/** Returns the end of a sentence that states why two requirements for one path cannot both hold, if that is so. */
function describeContradiction(
  own: PathRequirement,
  other: PathRequirement,
  path: string,
): string | undefined {
  const { edit } = own.declared!;
  const [target, otherTarget] = [resolveTarget(own), resolveTarget(other)];
  if (target && otherTarget && target !== otherTarget)
    return `require different targets for the link ${path}`;
  if (other.declared !== undefined) return undefined;
  return edit && getFileEditors(other.instance).some((editor) => undoEachOther(edit, editor))
    ? `require different content for the same entry in ${path}`
    : undefined;
}

/** Returns an error for each declared path requirement that another step contradicts. */
export function findEntryConflicts(requirements: readonly PathRequirement[]): readonly Diagnostic[] {
  const declared = requirements.filter((one) => one.declared !== undefined);
  if (declared.length === 0) return [];
  const byFile = groupBy(requirements, getFileKey);
  const reported = new Set<PathRequirement>();
  return declared.flatMap((own) => {
    for (const other of byFile.get(getFileKey(own))!) {
      if (
        other.instance === own.instance ||
        reported.has(other) ||
        areUnchanged(own.instance, other.instance)
      )
        continue;
      const path = [own, other].some(hasSensitivePath) ? "the same path" : own.written;
      const problem = describeContradiction(own, other, path);
      if (problem === undefined) continue;
      reported.add(own);
      return errorDiagnostic(
        "conflicting-claims",
        "Steps contradict each other",
        `On ${formatEndpoint(own.endpoint)}, ${describeInstance(other.instance)} and ${describeInstance(own.instance)} ${problem}. The host cannot satisfy both steps. Make their settings agree, or manage the object in only one step.`,
        { ...diagnosticLocation(own.instance), attribute: at(own.setting) },
      );
    }
    return [];
  });
}
