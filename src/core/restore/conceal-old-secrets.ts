/** @module Keeps former secrets out of the failures that follow a restore. They have left the configuration. */
import { listCredentials } from "../../diagnostics/find-credentials.ts";
import { addOutputSecrets } from "../../diagnostics/program-output.ts";
import { script } from "../../host/shell/script.ts";
import { HostError, hiddenFromLog, type ReadOnlySession } from "../../host/ssh/index.ts";

/** The restored files that may contain a secret, or `unknown` if any file of the host may contain one. */
export type PrivateFiles = readonly string[] | "unknown";

/**
 * Masks the quotations of the restored files and of stored settings in the output that a message contains.
 * @param publicText text that is shown anyway
 */
export async function concealOldSecrets(
  session: ReadOnlySession,
  message: string,
  { files, settings, publicText }: { files: PrivateFiles; settings: readonly string[]; publicText: string },
): Promise<void> {
  const contents = files === "unknown" ? undefined : await readFiles(session, files);
  const texts = contents && [...contents, ...settings];
  addOutputSecrets(message, texts && { texts, publicText: [publicText, files].flat().join(" ") });
}

/**
 * Masks the credentials of the restored files in the failure that caused the restore. That output is about the new files,
 * so the rest of it stays, but the old process may have logged its credentials while it stopped.
 */
export async function concealOldCredentials(
  session: ReadOnlySession,
  message: string,
  files: readonly string[],
): Promise<void> {
  const texts = (await readFiles(session, files))?.flatMap(listCredentials) ?? [];
  if (texts.length > 0) addOutputSecrets(message, { texts, publicText: files.join(" ") });
}

/** Returns the content of some files, or undefined if it cannot be read. */
async function readFiles(
  session: ReadOnlySession,
  paths: readonly string[],
): Promise<readonly string[] | undefined> {
  if (paths.length === 0) return [];
  const read = script`for path in ${paths}; do [ ! -f "$path" ] || { cat "$path" && echo; } || exit; done`;
  try {
    const { status, stdout } = await session.query(read, { ...hiddenFromLog, purpose: "read the old files" });
    return status === 0 ? [stdout.toString("utf8")] : undefined;
  } catch (error) {
    if (error instanceof HostError) return undefined;
    throw error;
  }
}
