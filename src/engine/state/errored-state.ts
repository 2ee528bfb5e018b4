/**
 * @module Manages `errored.tfstate` in the working directory, which holds a state that could not be saved to its
 * backend. Like OpenTofu, Conn3x never deletes the file, but it warns when the file has become obsolete.
 */
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { readRegular } from "../../platform/files/read-regular.ts";
import { replaceFile } from "../../platform/files/replace-file.ts";
import { readVersionFields } from "./state-content.ts";
import type { StateVersionIdentity } from "./store.ts";

const path = "errored.tfstate";

/** Writes `errored.tfstate`. Returns a message that explains how to upload the file, or why it could not be written. */
export async function writeErroredState(bytes: Parameters<typeof replaceFile>[1]): Promise<string> {
  try {
    await replaceFile(path, bytes, { mode: 0o600 });
    return `The complete state was also written to ${path}. You can upload it with "conn3x state push ${path}".`;
  } catch (error) {
    return `${path} could not be written either: ${systemErrorSentence(error)}`;
  }
}

/**
 * Returns a warning if `errored.tfstate` is no longer needed, because the stored state has the same lineage and serial.
 * Call this function after the failed run's unsaved changes have been recovered from the journal.
 */
export async function checkObsoleteErroredState({
  lineage,
  serial,
}: StateVersionIdentity): Promise<readonly Diagnostic[]> {
  // An encrypted state also has these two fields in clear text.
  const state = await readRegular(path)
    .then(readVersionFields)
    .catch(() => undefined);
  if (state === undefined || state.lineage !== lineage || state.serial !== serial) return [];
  return [
    warningDiagnostic(
      "errored-state-recovered",
      "Recovered the state of an earlier run",
      `The changes that an earlier run failed to save were recovered from its journal. Delete ${path}, which is no longer needed. It may contain secrets, and pushing it later would discard newer changes from the state.`,
    ),
  ];
}
