/** @module Provides the hooks that the `user` and `group` kinds share. */

import {
  type AccountDatabase,
  isDesiredAbsent,
  type Plain,
  type ReadFailureRequest,
  type Refusal,
  readFailureRefusal,
} from "../../../framework/index.ts";
import { accountFileTools } from "./account-files.ts";
import type { AccountTools } from "./account-tools.ts";
import { shadowUtils } from "./shadow-utils.ts";

/**
 * The subset of the plan diff API that is needed to plan host-assigned account settings, such as the UID. `N` is the
 * union of the names of those settings.
 */
interface AccountDiff<N> {
  get(name: "state"): Plain;
  prior(name: "state"): Plain;
  isKnown(name: "state"): boolean;
  hasChange(name: "name"): boolean;
  config(name: N): Plain;
  setNew(name: N, value: null): void;
  setNewComputed(name: N): void;
}

/**
 * Plans the values that the host assigns to an account, such as its UID. They are unknown if the account may be
 * created, and null if it is deleted.
 *
 * @param names the settings that the host assigns unless they are configured
 */
export function planHostAssignedValues<N extends string>(
  diff: NoInfer<AccountDiff<N>>,
  names: readonly N[],
): void {
  const isAbsent = diff.get("state") === "absent";
  const mayBeCreated = !diff.isKnown("state") || diff.prior("state") === "absent" || diff.hasChange("name");
  for (const name of names.filter((one) => diff.config(one) === null)) {
    if (isAbsent) diff.setNew(name, null);
    else if (mayBeCreated) diff.setNewComputed(name);
  }
}

type AccountReadFailureRequest = Pick<ReadFailureRequest<unknown>, "failure" | "phase"> & {
  readonly settings: Parameters<typeof isDesiredAbsent>[0] & { readonly name: string };
};

/**
 * Returns a `read.onFailure` hook that refuses to change an account that could not be read. The hook reports nothing
 * during planning, or when a step with `state = "absent"` is removed.
 */
export const refuseUnreadableAccount =
  (noun: "user" | "group") =>
  ({ settings, failure, phase }: AccountReadFailureRequest): readonly Refusal[] =>
    phase === "plan" || (phase === "delete" && isDesiredAbsent(settings))
      ? []
      : [readFailureRefusal(`The ${noun} ${settings.name}`, failure)];

/**
 * Selects the implementation that changes accounts on a host: shadow-utils if it is installed, and direct file edits
 * otherwise.
 */
export const selectAccountTools = ({ hasShadowUtils }: AccountDatabase): AccountTools =>
  hasShadowUtils ? shadowUtils : accountFileTools;
