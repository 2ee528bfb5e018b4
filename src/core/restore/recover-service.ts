/** @module Chooses the verification that describes a service after its files have been restored (rule C24). */
import { isDeepStrictEqual } from "node:util";
import { isSkipped } from "../../revision/skipped-instances.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { ApplyRequest } from "../provider.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/**
 * Returns the settings whose `verify` blocks belong to the restored files, or undefined if they are not known.
 *
 * @param settings the handler's current settings, including the write-only ones. They are returned if the blocks have
 * not changed.
 */
export function findRestoredVerification(
  { planned, lastRun }: ApplyRequest,
  settings: PlainObject,
): PlainObject | undefined {
  if (lastRun === undefined || isSkipped(lastRun)) return undefined;
  const [before, now] = [plainObject(lastRun), plainObject(planned)];
  if (isDeepStrictEqual(before.verify, now.verify)) return settings;
  // If the blocks need a write-only setting, their stored version lacks it and would fail.
  return isDeepStrictEqual(settings.verify, now.verify) ? before : undefined;
}
