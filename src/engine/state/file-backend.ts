/**
 * @module Stores a state in a local file, like OpenTofu's `local` backend. Unlike in OpenTofu, only the owner can read
 * a new state file, because it contains secrets. The mode of an existing file is preserved, so it can still be shared.
 */

import { hash } from "node:crypto";
import { replaceFile } from "../../platform/files/replace-file.ts";
import { journalPath } from "../../platform/files/state-paths.ts";
import { encodeText } from "./encode-text.ts";
import { createFileJournalStorage } from "./journal/file-journal-storage.ts";
import { forceUnlockLocalState, lockLocalState } from "./local-state-lock.ts";
import type { LockedStateFile } from "./locked-state-file.ts";
import { hashFileIfExists, readBytesIfExists, readStateFile } from "./read-state-file.ts";
import { requireStorableSize, type StateBackend, type StateLocation } from "./state-backend.ts";

/** How long to collect changes in the journal file before rewriting the state file, in milliseconds. */
export const foldInterval = 2000;

/** Node.js reads at most 2 GiB from a file in one call. */
const maxBytes = 2 ** 31 - 1;

export function fileBackend(path: string): StateBackend {
  /** The state file while this backend holds the kernel's lock on it. */
  let locked: LockedStateFile | undefined;
  return {
    name: path,
    journal: createFileJournalStorage(journalPath(path)),
    foldInterval,
    maxBytes,
    isRemote: false,
    async lock(terms) {
      const { lock, file, problem } = await lockLocalState({ ...terms, statePath: path });
      if (lock === undefined) return { problem };
      locked = file;
      const release = () => {
        if (locked === file) locked = undefined;
        return lock.release();
      };
      return { lock: { info: lock.info, release } };
    },
    forceUnlock: (id) => forceUnlockLocalState(path, id),
    read: async () => (locked?.isPlaceholder ? { content: undefined } : readStateFile(path)),
    computeHash: (content) => (content?.length ? hash("sha256", content) : "none"),
    encode(parts) {
      const content = encodeText(parts);
      requireStorableSize(path, content.size, maxBytes);
      return content;
    },
    readCurrentHash: async () => (await hashFileIfExists(path)) ?? "none",
    async backUp(content) {
      if (content !== undefined) return backUp(path, content.bytes);
      const old = await readBytesIfExists(path);
      if (old !== undefined && old.length > 0) await backUp(path, [old]);
    },
    write: ({ bytes }) => locked?.write(bytes) ?? replaceFile(path, bytes, { newFileMode: 0o600 }),
    close: async () => undefined,
    [Symbol.asyncDispose]() {
      return this.close();
    },
  };
}

export const toBackend = (location: StateLocation): StateBackend =>
  typeof location === "string" ? fileBackend(location) : location;

/** Writes the `.backup` file with the same permissions as the state file. */
const backUp = (path: string, content: Iterable<Uint8Array>): Promise<void> =>
  replaceFile(`${path}.backup`, content, { like: path, newFileMode: 0o600 });

/** The default path of a state, as in OpenTofu's local backend. */
export const defaultStatePath = "terraform.tfstate";
