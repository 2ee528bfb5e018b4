/** @module Provides the lifecycle hooks that the `user` and `group` resource types share. */

import {
  type AccountDatabase,
  independentBatch,
  isDesiredAbsent,
  type Plain,
  type PlanContext,
  type ReadFailureRequest,
  type ReadResult,
  type Refusal,
  readFailureRefusal,
} from "../../../framework/index.ts";
import { accountFileTools } from "./account-files.ts";
import type { AccountScriptBuilder } from "./account-script-builder.ts";
import { shadowUtils } from "./shadow-utils.ts";

/**
 * The plan diff methods that are needed to plan values that the host assigns, such as a UID. `N` is a union of setting
 * names, such as `"uid" | "home"`.
 */
interface AccountPlanDiff<N> {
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
  diff: NoInfer<AccountPlanDiff<N>>,
  names: readonly N[],
): void {
  const isAbsent = diff.get("state") === "absent";
  const mayBeCreated = !diff.isKnown("state") || diff.prior("state") === "absent" || diff.hasChange("name");
  for (const name of names.filter((one) => diff.config(one) === null)) {
    if (isAbsent) diff.setNew(name, null);
    else if (mayBeCreated) diff.setNewComputed(name);
  }
}

/** Checks whether the run deletes an account of the step's kind, and so frees its ID. A renamed step deletes its old one. */
export const isDeletedByRun = (name: string, context: PlanContext | undefined): boolean =>
  context?.removals.named.has(name) === true;

type AccountReadFailure = Pick<ReadFailureRequest<unknown>, "failure" | "phase"> & {
  readonly settings: Parameters<typeof isDesiredAbsent>[0] & { readonly name: string };
};

/**
 * Returns an error handler that fails the apply if a user or group could not be read from the host. The failure is
 * ignored during planning, and when a step with `state = "absent"` is destroyed.
 */
export const refuseUnreadableAccount =
  (noun: "user" | "group") =>
  ({ settings, failure, phase }: AccountReadFailure): readonly Refusal[] =>
    phase === "plan" || (phase === "delete" && isDesiredAbsent(settings))
      ? []
      : [readFailureRefusal(`The ${noun} ${settings.name}`, failure)];

/**
 * Selects the implementation that changes accounts on a host: shadow-utils if it is installed, and direct file edits
 * otherwise.
 */
export const selectAccountTools = ({ hasShadowUtils }: AccountDatabase): AccountScriptBuilder =>
  hasShadowUtils ? shadowUtils : accountFileTools;

const predictByName = independentBatch("accounts", ({ name }: { readonly name: string }) => name).predict;

/**
 * Implements `execution.batch.predict` for users or groups. On hosts without useradd(8), Conn3x allocates the IDs itself,
 * and therefore reads the accounts again after each change.
 */
export function predictAccountFacts<F extends { readonly database: AccountDatabase }>(
  request: Parameters<typeof predictByName<F>>[0],
): ReadResult<F> | undefined {
  const { found } = request.step;
  if (request.earlierOfKind.length === 0) return found;
  return found.state === "present" && found.facts.database.hasShadowUtils
    ? predictByName(request)
    : undefined;
}
