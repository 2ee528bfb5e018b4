/**
 * @module Stores a state in a local file, like OpenTofu's `local` backend. Unlike in OpenTofu, only the owner can read
 * a new state file, because it contains secrets. The mode of an existing file is preserved, so it can still be shared.
 */

import { createHash } from "node:crypto";
import { replaceFile } from "../../platform/files/replace-file.ts";
import { encodeText } from "./encode-text.ts";
import { forceUnlockFile, lockState } from "./lock.ts";
import type { StateBackend, StateLocation } from "./state-backend.ts";
import { hashFileIfExists, readStateFileText, readTextIfExists } from "./state-file-text.ts";
import { journalPath } from "./store.ts";

/** How long to collect changes in the journal file before rewriting the state file, in milliseconds. */
export const foldInterval = 2000;

export const fileBackend = (path: string): StateBackend => ({
  name: path,
  journal: journalPath(path),
  foldInterval,
  isRemote: false,
  lock: (terms) => lockState({ ...terms, statePath: path }),
  forceUnlock: (id) => forceUnlockFile(path, id),
  read: () => readStateFileText(path),
  computeHash: (text) =>
    text === undefined || text === "" ? "none" : createHash("sha256").update(text).digest("hex"),
  encode: encodeText,
  readCurrentHash: async () => (await hashFileIfExists(path)) ?? "none",
  async backUp() {
    const old = await readTextIfExists(path);
    if (old !== undefined && old !== "") await backUp(path, old);
  },
  write: ({ bytes }) => replaceFile(path, bytes, { newFileMode: 0o600 }),
  close: async () => undefined,
});

export const toBackend = (location: StateLocation): StateBackend =>
  typeof location === "string" ? fileBackend(location) : location;

/** Writes the `.backup` file with the same permissions as the state file. */
const backUp = (path: string, content: string | Uint8Array): Promise<void> =>
  replaceFile(`${path}.backup`, content, { like: path, newFileMode: 0o600 });

/** The default path of a state, as in OpenTofu's local backend. */
export const defaultStatePath = "terraform.tfstate";
