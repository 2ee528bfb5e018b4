/** @module Provides the defaults of the operations that run a package manager. */
import type { Planned, Script, ScriptOperation } from "../../../framework/index.ts";
import type { LockWaitOptions } from "./package-manager.ts";
import type { managerOptions } from "./shared-settings.ts";

type ManagerOptions = Planned<typeof managerOptions>;

/** The defaults of `cache_valid_time` and `lock_timeout`, in seconds. */
const defaults = { age: 3600, lockTimeout: 300 };

/**
 * The timeout for one package operation, in seconds. It keeps a run from hanging if a package's install script waits
 * for input.
 */
const operationTimeout = 3600;

export const getLockOptions = ({ lock_timeout }: ManagerOptions): LockWaitOptions => ({
  lockTimeout: typeof lock_timeout === "number" ? lock_timeout : defaults.lockTimeout,
});

/** Returns the maximum age of the package lists in seconds, or undefined if the step must not update them. */
export function getListsAge({ update_cache, cache_valid_time }: ManagerOptions): number | undefined {
  if (update_cache === false) return undefined;
  return typeof cache_valid_time === "number" ? cache_valid_time : defaults.age;
}

/** Returns an operation that runs a package manager. Such operations never run concurrently on a host. */
export const packageOperation = (purpose: string, script: Script): ScriptOperation => ({
  do: "script",
  script,
  purpose,
  dedicatedChannel: true,
  // `c3x_try` gives the package manager a pipe, so a daemon that it starts cannot inherit the output.
  isContained: true,
  timeout: operationTimeout,
  work: "packages",
  showsProgress: true,
});
