/**
 * @module `errored.tfstate`, in the directory that the run is in: OpenTofu's name for a state that could not be stored in its
 * backend. OpenTofu never removes it; neither do we, but say when it is of no use any more.
 */
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { readRegular } from "../../platform/files/read-regular.ts";
import { replaceFile } from "../../platform/files/replace-file.ts";
import { readState } from "./read-state.ts";
import type { StateIdentity } from "./store.ts";

const path = "errored.tfstate";

/** @returns whole sentences: where the state is now, and what to do with it; or why it is not there */
export async function keepErroredState(bytes: Parameters<typeof replaceFile>[1]): Promise<string> {
  try {
    await replaceFile(path, bytes, { mode: 0o600 });
    return `The complete state was also written to ${path}. You can upload it with conn3x state push ${path}, or with tofu state push.`;
  } catch (error) {
    return `${path} could not be written either: ${systemErrorSentence(error)}`;
  }
}

/**
 * Says that the file is not needed, if it has what the stored state has.
 *
 * @param stored the state as it is after the journal of that run was taken in
 */
export async function neededNoMore({ lineage, serial }: StateIdentity): Promise<readonly Diagnostic[]> {
  const text = await readRegular(path).then(String, () => undefined);
  const { state } = text === undefined ? { state: undefined } : readState(text, path);
  if (state === undefined || state.lineage !== lineage || state.serial !== serial) return [];
  return [
    warningDiagnostic(
      "errored-state-recovered",
      "Recovered the state of an earlier run",
      `The changes that an earlier run failed to save were recovered from its journal. Delete ${path}, which is no longer needed. It may contain secrets, and pushing it later would discard newer changes from the state.`,
    ),
  ];
}
