/** @module Helpers for backend tests that store instances in the same way as a run. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { openStore } from "../state/open-store.ts";
import type { StateInstance } from "../state/state.ts";
import type { StateBackend } from "../state/state-backend.ts";

export const lockOptions = { operation: "OperationTypeApply", timeout: 0 };

/** Returns an instance of `conn3x_file.a` with the given key. */
export const storedInstance = (key: string): StateInstance => ({
  key,
  tainted: false,
  schemaVersion: 0,
  attributes: `{"path":"/${key}"}`,
  sensitivePaths: "[]",
  private: new Uint8Array(),
  dependencies: [],
  createBeforeDestroy: false,
});

/** Locks the state, stores one instance per key, and releases the lock. Returns the resulting diagnostics. */
export async function storeInstances(
  backend: StateBackend,
  ...keys: readonly string[]
): Promise<readonly Diagnostic[]> {
  const { lock, problem } = await backend.lock(lockOptions);
  if (lock === undefined) throw new Error(problem.detail);
  const opened = await openStore(backend);
  if (opened.store === undefined) return [opened.problem, ...(await lock.release())];
  for (const key of keys) opened.store.put("conn3x_file", "a", storedInstance(key));
  return [...(await opened.store.close()), ...(await lock.release())];
}

/** Returns the instance keys in a serialized state. */
export const listInstanceKeys = (text: string | undefined): readonly string[] =>
  JSON.parse(text!).resources.flatMap(({ instances }: { instances: readonly { index_key: string }[] }) =>
    instances.map(({ index_key }) => index_key),
  );
