/**
 * @module Decides whether several file steps can be applied as one batch. Their paths are read in advance, so an
 * earlier step must not change a path that a later step depends on.
 */

import type { ReadResult } from "../fact-query.ts";
import { type BatchStep, type PreparedBatchStep, resolveLockKey } from "../step-batch.ts";
import type { OptionalSetting } from "./path-query-key.ts";

/**
 * The settings that prevent a step from being batched with other steps. All are optional because not every resource
 * type has them.
 */
export interface BatchExclusionSettings {
  /**
   * This property is unused. It exists only to satisfy TypeScript's weak type check, which rejects an argument that has
   * no properties in common with an all-optional type.
   */
  readonly on_remove?: unknown;
  readonly validate?: OptionalSetting<string>;
  readonly unsafe_write?: OptionalSetting<boolean>;
  readonly recurse?: OptionalSetting<boolean>;
  readonly purge?: OptionalSetting<boolean>;
  readonly kind?: OptionalSetting<string>;
}

/**
 * Returns the batch group `files` if the step can be batched. Returns undefined if it runs a user's command or may
 * change files outside its own path.
 */
function selectBatch({
  validate,
  unsafe_write,
  recurse,
  purge,
  kind,
}: BatchExclusionSettings): string | undefined {
  return validate || unsafe_write || recurse || purge || kind === "hard" ? undefined : "files";
}

/** The hooks that allow steps such as `file`, `directory` and `link` to be applied together in one batch. */
export const pathBatch = {
  group: ({ config }: { readonly config: BatchExclusionSettings }) => selectBatch(config),
  predict: <F>({
    step,
    earlier,
  }: {
    readonly step: BatchStep<F, unknown>;
    readonly earlier: readonly PreparedBatchStep[];
  }): ReadResult<F> | undefined =>
    earlier.some((one) => affectsLaterStep(one, step)) ? undefined : step.found,
};

/**
 * Returns whether an earlier step in a batch could change a later step's path, which would make the data already read
 * for that path stale.
 */
export function affectsLaterStep(earlier: PreparedBatchStep, later: BatchStep<unknown, unknown>): boolean {
  const [first, second] = [resolveLockKey(earlier), resolveLockKey(later)];
  if (first === second || first.startsWith(`${second}/`)) return true;
  // The later step could change a symlink in the earlier step's path. The earlier step is verified only after both have
  // run, so the wrong file would be checked.
  if (later.type === "conn3x_link" && earlier.found.realNames !== undefined) return true;
  // A newly created directory is empty, so paths below it are still missing.
  if (earlier.type === "conn3x_directory" && earlier.found.state === "absent") return false;
  // The intermediate hops of a symlink chain are unknown, so assume that any change to a link or directory affects the
  // later path.
  return second.startsWith(`${first}/`) || (later.found.realNames !== undefined && mayRedirect(earlier));
}

/**
 * Checks whether a step could change how other paths resolve. This is assumed for every operation except writing a
 * regular file, and for a write that replaces a symlink.
 */
const mayRedirect = ({ operations, found }: PreparedBatchStep): boolean =>
  operations.some((operation) => operation.do !== "put") ||
  (found.state === "present" && (found.facts as { readonly link?: boolean }).link === true);
