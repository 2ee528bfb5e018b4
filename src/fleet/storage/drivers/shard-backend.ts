/** @module Presents the stored state and journal of a shard as a `StateBackend` that uses no local files. */
import { createHash } from "node:crypto";
import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { contentHash, foldInterval } from "../../../engine/state/backend/state-server.ts";
import { joinTextParts } from "../../../engine/state/encode-text.ts";
import { RemoteJournalStorage } from "../../../engine/state/journal/remote-journal-storage.ts";
import type { LockInfo } from "../../../engine/state/lock-info.ts";
import { requestFailures, type StateBackend } from "../../../engine/state/state-backend.ts";
import { once } from "../../../values/memoize.ts";
import type { ShardState } from "./shard-driver.ts";

export interface ShardBackendOptions {
  /** Whether the state is the user's own. Ordinary runs share its journal, so it needs their slower hash. */
  readonly isRoot: boolean;
  /** The description of the lease. Without it, the backend is read-only. */
  readonly lease?: LockInfo;
  listWorkspaces(): Promise<readonly string[]>;
  encrypt(backend: StateBackend): StateBackend;
}

/** Hashes a state as it is written. Both backends return exactly the text that they have stored. */
function hashText(text: string | undefined): string {
  const trimmed = text?.trimEnd() ?? "";
  return trimmed === "" ? "none" : createHash("sha256").update(trimmed).digest("hex");
}

export function createShardBackend(state: ShardState, options: ShardBackendOptions): StateBackend {
  const { isRoot, lease, listWorkspaces, encrypt } = options;
  const computeHash = isRoot ? contentHash : hashText;
  const { lock, forceUnlock } = requestFailures;
  const backend = encrypt({
    name: state.name,
    journal: new RemoteJournalStorage(state.segments, undefined),
    foldInterval,
    isRemote: true,
    isShard: true,
    workspaces: { list: listWorkspaces, deleteCurrent: state.delete },
    lock: async () =>
      lease === undefined
        ? { problem: errorDiagnostic(lock.code, lock.summary, `${state.name} was opened only for reading.`) }
        : { lock: { info: lease, release: async () => [] } },
    forceUnlock: async () =>
      errorDiagnostic(
        forceUnlock.code,
        forceUnlock.summary,
        `${state.name} is unlocked by ending its reservation.`,
      ),
    read: async () => ({ text: await state.read() }),
    computeHash,
    encode(parts) {
      const text = joinTextParts(parts);
      const bytes = Buffer.from(text);
      return { bytes: [bytes], size: bytes.length, hash: computeHash(text) };
    },
    readCurrentHash: async () => computeHash(await state.read()),
    backUp: async () => undefined,
    write: ({ bytes }) => state.write(Buffer.concat([...bytes])),
    close: async () => undefined,
  });
  return lease === undefined ? backend : rememberHash(backend);
}

/** Avoids the download of the state before each write. The write itself fails if the state has changed. */
function rememberHash(backend: StateBackend): StateBackend {
  let getHash: (() => string) | undefined;
  return {
    ...backend,
    workspaces: {
      list: backend.workspaces!.list,
      deleteCurrent() {
        getHash = undefined;
        return backend.workspaces!.deleteCurrent();
      },
    },
    async read() {
      getHash = undefined;
      const result = await backend.read();
      getHash = once(() => backend.computeHash(result.text));
      return result;
    },
    readCurrentHash: async () => getHash?.() ?? backend.readCurrentHash(),
    async write(content) {
      // A write that fails may still have been stored.
      getHash = undefined;
      await backend.write(content);
      const { hash } = content;
      getHash = () => hash;
    },
  };
}
