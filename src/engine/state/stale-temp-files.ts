/** @module Removes the temporary files that killed processes left behind while writing or locking a state file. */

import { readdir, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { escapeRegExp } from "../../lang/regexp/escape-regexp.ts";
import { hasProcessExited, type ProcessIdentity } from "../../platform/files/process-identity.ts";
import { readRegular } from "../../platform/files/read-regular.ts";
import { temporaryNamePattern } from "../../platform/files/replace-file.ts";
import { rm } from "../../platform/files/write.ts";

/** The age in milliseconds after which an incomplete lock file is considered abandoned. */
const abandonedAfterMs = 60_000;

/**
 * Removes abandoned temporary files next to a state file. The caller must hold the state lock. Errors are ignored,
 * because leftover files are harmless.
 */
export async function removeStaleTempFiles(statePath: string): Promise<void> {
  const directory = dirname(statePath);
  const name = escapeRegExp(basename(statePath));
  // The state, its backup and its journal are only written under the lock. This process now holds the lock, so any
  // temporary copies of them are left over from an earlier run.
  const replacing = temporaryNamePattern(`(?:${name}|${name}\\.backup|\\.${name}\\.journal)`);
  // These temporary files may belong to a running process that is waiting for the lock.
  const locking = new RegExp(`^\\.${name}\\.lock\\.info(\\.takeover)?\\.[0-9a-f-]{36}$`);
  const entries = await readdir(directory).catch(() => []);
  for (const entry of entries) {
    const path = join(directory, entry);
    if (replacing.test(entry) || (locking.test(entry) && (await isAbandoned(path)))) {
      await rm(path, { force: true }).catch(() => undefined);
    }
  }
}

async function isAbandoned(path: string): Promise<boolean> {
  try {
    const owner = parseLockOwner(String(await readRegular(path)));
    if (owner !== undefined) return await hasProcessExited(owner);
    return Date.now() - (await stat(path)).mtimeMs > abandonedAfterMs;
  } catch {
    return false;
  }
}

function parseLockOwner(text: string): ProcessIdentity | undefined {
  try {
    return (JSON.parse(text) as { readonly Process?: ProcessIdentity }).Process;
  } catch {
    return undefined;
  }
}
