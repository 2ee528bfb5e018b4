/** @module Names the files that the embedded engine keeps next to a state. The provider checks the same files. */
import { hash } from "node:crypto";
import { basename, dirname, join } from "node:path";

/** Returns the path of the file that describes the holder of a state's lock. */
export const lockPath = (statePath: string): string =>
  join(dirname(statePath), `.${basename(statePath)}.lock.info`);

/**
 * Returns the name from which {@link lockPath} derives a second lock file, which OpenTofu does not overwrite. No file
 * is created at the returned path.
 */
export const fallbackLockBase = (statePath: string): string => `${statePath}.conn3x`;

/** Returns the path of the journal, which records the changes that are not yet saved in the state. */
export const journalPath = (statePath: string): string =>
  join(dirname(statePath), `.${basename(statePath)}.journal`);

/**
 * Returns the start of the base name from which the local files of a remote state are derived. The name of the workspace
 * is hashed, because it could otherwise be the start of another name.
 */
export const remoteStatePrefix = (type: string, workspace: string): string =>
  workspace === "default" ? `${type}-` : `${type}.${hash("sha256", workspace).slice(0, 12)}-`;

/** Returns the path of the directory that holds the history of the runs that used a state. */
export const historyPath = (statePath: string): string => `${statePath}.history`;
