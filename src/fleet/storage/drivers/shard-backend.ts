/** @module Presents the stored state and journal of a shard as a `StateBackend` that uses no local files. */
import { createHash } from "node:crypto";
import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { foldInterval } from "../../../engine/state/backend/state-server.ts";
import { encodeToBuffer } from "../../../engine/state/encode-text.ts";
import { RemoteJournalStorage } from "../../../engine/state/journal/remote-journal-storage.ts";
import type { LockInfo } from "../../../engine/state/lock-info.ts";
import {
  maxRemoteStateBytes,
  requestFailures,
  requireStorableSize,
  type StateBackend,
} from "../../../engine/state/state-backend.ts";
import { contentHash, isBlank } from "../../../engine/state/state-content.ts";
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
function hashText(content: Buffer | undefined): string {
  if (content === undefined || isBlank(content)) return "none";
  const trimmed = content.subarray(0, content.findLastIndex((byte) => byte > 0x20) + 1);
  return createHash("sha256").update(trimmed).digest("hex");
}

/** The size limit of a shard in bytes. Its plan records the state in one JSON string. */
const maxShardBytes = 400 * 2 ** 20;

export function createShardBackend(state: ShardState, options: ShardBackendOptions): StateBackend {
  const { isRoot, lease, listWorkspaces, encrypt } = options;
  const computeHash = isRoot ? contentHash : hashText;
  const maxBytes = isRoot ? maxRemoteStateBytes : maxShardBytes;
  const { lock, forceUnlock } = requestFailures;
  const backend = encrypt({
    name: state.name,
    journal: new RemoteJournalStorage(state.segments, undefined),
    foldInterval,
    maxBytes,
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
    read: async () => ({ content: await state.read() }),
    computeHash,
    encode(parts) {
      const bytes = encodeToBuffer(parts);
      requireStorableSize(state.name, bytes.length, maxBytes);
      return { bytes: [bytes], size: bytes.length, hash: computeHash(bytes) };
    },
    readCurrentHash: async () => computeHash(await state.read()),
    backUp: async () => undefined,
    write: ({ bytes }) => state.write(Buffer.concat([...bytes])),
    close: async () => undefined,
    [Symbol.asyncDispose]: async () => undefined,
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
      getHash = once(() => backend.computeHash(result.content));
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
