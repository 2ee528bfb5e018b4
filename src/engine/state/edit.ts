/** @module Modifies a state without contacting any host, for `state rm`, `state mv` and `state push`. */
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { encodeToBuffer } from "./encode-text.ts";
import { toBackend } from "./file-backend.ts";
import { openStore } from "./open-store.ts";
import { readState } from "./read-state.ts";
import { checkNotSharded } from "./sharded-marker.ts";
import { isEmptyState, type StateFile } from "./state.ts";
import { diagnosticFromBackendError, type StateBackend, type StateLocation } from "./state-backend.ts";
import { contentHash } from "./state-content.ts";
import type { StateStore } from "./store.ts";
import { serializeState } from "./write-state.ts";

export interface StateEditOptions {
  readonly path: StateLocation;
  /** The operation name that is recorded in the lock, such as `state rm`. */
  readonly operation: string;
  /** How long to wait if another process holds the lock, in milliseconds. */
  readonly lockTimeout: number;
  /** The provider's source address to record. By default, the state keeps its current address. */
  readonly providerSource?: string | undefined;
  /** Whether the state may be the root state of a sharded workspace. The default is false. */
  readonly acceptsSharded?: boolean;
}

/**
 * Locks the state, recovers the journal of any interrupted run, and calls `edit` to modify the state. Changes are saved
 * even if `edit` returns an error, so it must validate its input before it changes anything.
 */
export function editState(
  options: StateEditOptions,
  edit: (store: StateStore) => readonly Diagnostic[] | Promise<readonly Diagnostic[]>,
): Promise<readonly Diagnostic[]> {
  return withStateLock(options, async (backend) => {
    const { store, problem, warnings } = await openStore(backend, options.providerSource);
    if (store === undefined) return [problem];
    const refusal = options.acceptsSharded ? undefined : checkNotSharded(store.file);
    const reported = refusal === undefined ? await edit(store) : [refusal];
    return [...warnings, ...reported, ...(await store.close())];
  });
}

/**
 * Replaces the stored state. A local state file is first copied to a `.backup` file. As in OpenTofu, new content gets a
 * new serial, which backends such as GitLab require, and which makes other copies of the old state outdated.
 *
 * @param force whether to skip {@link checkPushAllowed}
 */
export function pushState(
  options: StateEditOptions,
  content: Buffer,
  force: boolean,
): Promise<readonly Diagnostic[]> {
  return withStateLock(options, async (backend) => {
    const pushed = readState(
      (await backend.decrypt?.(content, "The pushed state")) ?? content,
      "The pushed state",
    );
    if (pushed.problem !== undefined) return [pushed.problem];
    const { store, problem } = await openStore(backend);
    if (store === undefined) return [problem];
    const conflict =
      (options.acceptsSharded ? undefined : checkNotSharded(store.file)) ??
      (force ? undefined : checkPushAllowed(store.file, pushed.state));
    const closed = await store.close();
    if (conflict !== undefined || hasErrors(closed)) return [...closed, ...(conflict ? [conflict] : [])];
    await backend.backUp();
    const stored = store.identity.serial;
    const isSame = stored === store.file.serial && hasSameContent(store.file, pushed.state);
    const serial = Math.max(stored, pushed.state.serial) + (isSame ? 0 : 1);
    if (serial > stored) await backend.write(backend.encode(serializeState({ ...pushed.state, serial })));
    return [];
  });
}

/** Compares two states, apart from their serials and the versions of the programs that wrote them. */
export const hasSameContent = (a: StateFile, b: StateFile): boolean =>
  contentHash(encodeToBuffer(serializeState(a))) === contentHash(encodeToBuffer(serializeState(b)));

/** Returns an error if a pushed state has another lineage, a lower serial, or the same serial and other content. */
export function checkPushAllowed(stored: StateFile, pushed: StateFile): Diagnostic | undefined {
  // As in OpenTofu, an empty state can always be overwritten. A new workspace has such a state.
  if (isEmptyState(stored)) return undefined;
  if (stored.lineage !== "" && stored.lineage !== pushed.lineage) {
    return errorDiagnostic(
      "state-lineage-mismatch",
      "State lineage does not match",
      `The pushed state has lineage ${pushed.lineage}, but the stored state has lineage ${stored.lineage}. Use -force to overwrite the stored state anyway.`,
    );
  }
  if (pushed.serial === stored.serial && !hasSameContent(stored, pushed))
    return errorDiagnostic(
      "state-serial-conflict",
      "Pushed state differs from the stored state with the same serial",
      `Both states have serial ${stored.serial}, so the push could erase the results of another run. Compare the file with the output of "conn3x state pull". To keep the stored state, review the next plan, which repeats the changes that only the file records. Use -force to overwrite the stored state anyway.`,
    );
  if (pushed.serial >= stored.serial) return undefined;
  return errorDiagnostic(
    "state-serial-older",
    "Pushed state is older than the stored state",
    `The pushed state has serial ${pushed.serial}, but the stored state has serial ${stored.serial}. Use -force to overwrite the stored state anyway.`,
  );
}

/** Runs `work` while holding the state lock, and closes the backend. Errors of the backend are returned as diagnostics. */
export async function withStateLock(
  { path, operation, lockTimeout }: StateEditOptions,
  work: (backend: StateBackend) => Promise<readonly Diagnostic[]>,
): Promise<readonly Diagnostic[]> {
  await using backend = toBackend(path);
  const { lock, problem } = await backend.lock({ operation, timeout: lockTimeout });
  if (lock === undefined) return [problem];
  const reported = await catchBackendErrors(backend, work).catch(async (error: unknown) => {
    await lock.release();
    throw error;
  });
  return [...reported, ...(await lock.release())];
}

async function catchBackendErrors(
  backend: StateBackend,
  work: (backend: StateBackend) => Promise<readonly Diagnostic[]>,
): Promise<readonly Diagnostic[]> {
  try {
    return await work(backend);
  } catch (error) {
    return [diagnosticFromBackendError(error, "state-write-failed", "Failed to save state", backend.name)];
  }
}
