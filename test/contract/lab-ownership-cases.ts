/** @module Builds the ownership cases for several settings of one object on a lab host. */
import type { PlainObject } from "../../src/values/plain-data.ts";
import type { OwnershipCase } from "./kind-contract.ts";

interface SharedCaseOptions {
  readonly settings: PlainObject;
  readonly prepare?: string;
  /** The edit of other settings. The default edit also keeps the object for the next case. */
  readonly beside?: PlainObject;
}

/**
 * Returns one ownership case for each entry of `scripts`.
 * @param scripts for each setting, a script that changes it externally and a script that verifies the change (see
 *   {@link OwnershipCase})
 */
export const labOwnershipCases = (
  { settings, prepare = "true", beside = { on_remove: "keep" } }: SharedCaseOptions,
  scripts: Readonly<Record<string, readonly [byHand: string, theirs: string]>>,
): readonly Omit<OwnershipCase, "type">[] =>
  Object.entries(scripts).map(([setting, [byHand, theirs]]) => ({
    setting,
    lab: true,
    prepare: () => prepare,
    settings: () => settings,
    byHand: () => byHand,
    theirs: () => theirs,
    beside,
  }));
