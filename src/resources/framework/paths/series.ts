/**
 * @module Which steps of a series change what a later one has found at its path.
 */

import type { Found } from "../reading.ts";
import { type DecidedStep, type ReadStep, resolvedKey } from "../series.ts";
import type { OptionalSetting } from "./subject.ts";

/** The settings that exclude a step from a batch. A kind need not have any of them. */
export interface BatchSettings {
  /** It has no effect. TypeScript rejects the settings of a kind that shares no member with this type. */
  readonly on_remove?: unknown;
  readonly validate?: OptionalSetting<string>;
  readonly unsafe_write?: OptionalSetting<boolean>;
  readonly recurse?: OptionalSetting<boolean>;
  readonly purge?: OptionalSetting<boolean>;
  readonly kind?: OptionalSetting<string>;
}

/** Returns the batch of a step, or undefined if it runs a user's command or may change files under other names than its own. */
function selectBatch({ validate, unsafe_write, recurse, purge, kind }: BatchSettings): string | undefined {
  return validate || unsafe_write || recurse || purge || kind === "hard" ? undefined : "files";
}

/** The hooks `execution.batch` of kinds that manage the whole object at a path. */
export const pathBatch = {
  group: ({ config }: { readonly config: BatchSettings }) => selectBatch(config),
  predict: <F>({
    step,
    earlier,
  }: {
    readonly step: ReadStep<F, unknown>;
    readonly earlier: readonly DecidedStep[];
  }): Found<F> | undefined => (earlier.some((one) => affects(one, step)) ? undefined : step.found),
};

/** Returns whether an earlier step of a batch may change the facts that were read for a later one. */
export function affects(earlier: DecidedStep, later: ReadStep<unknown, unknown>): boolean {
  const [first, second] = [resolvedKey(earlier), resolvedKey(later)];
  if (first === second || first.startsWith(`${second}/`)) return true;
  // The earlier step is verified after both, when its path may lead elsewhere.
  if (later.type === "conn3x_link" && earlier.found.realNames !== undefined) return true;
  // What was missing in a missing directory is still missing in the new one.
  if (earlier.type === "conn3x_directory" && earlier.found.state === "absent") return false;
  // Only the end of a chain of links is known: any link or directory may be a part of it.
  return second.startsWith(`${first}/`) || (later.found.realNames !== undefined && mayRedirect(earlier));
}

/** Whether it does anything but write regular files, or writes one in the place of a link. */
const mayRedirect = ({ operations, found }: DecidedStep): boolean =>
  operations.some((operation) => operation.do !== "put") ||
  (found.state === "present" && (found.facts as { readonly link?: boolean }).link === true);
