/**
 * @module The hooks that users and groups share.
 */

import {
  type AccountDatabase,
  isDesiredAbsent,
  type Plain,
  type ReadFailureRequest,
  type Refusal,
  readFailureRefusal,
} from "../../../framework/index.ts";
import { accountFiles } from "./account-files.ts";
import { shadowUtils } from "./shadow-utils.ts";
import type { AccountTools } from "./tools.ts";

/** The part of an account's diff that {@link planHostChoices} uses. `N` is the names of the settings that the host chooses. */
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
 * Plans the values that the host chooses for an account. They are unknown if it may be created, and null if it is deleted.
 *
 * @param names the settings that the host chooses unless they are configured
 */
export function planHostChoices<N extends string>(diff: NoInfer<AccountDiff<N>>, names: readonly N[]): void {
  const isAbsent = diff.get("state") === "absent";
  const mayBeCreated = !diff.isKnown("state") || diff.prior("state") === "absent" || diff.hasChange("name");
  for (const name of names.filter((one) => diff.config(one) === null)) {
    if (isAbsent) diff.setNew(name, null);
    else if (mayBeCreated) diff.setNewComputed(name);
  }
}

type FailureRequest = Pick<ReadFailureRequest<unknown>, "failure" | "phase"> & {
  readonly settings: Parameters<typeof isDesiredAbsent>[0] & { readonly name: string };
};

/** Returns a `read.onFailure` hook. It reports nothing in a plan, or when the step of an absent account is removed. */
export const refuseUnreadableAccount =
  (noun: "user" | "group") =>
  ({ settings, failure, phase }: FailureRequest): readonly Refusal[] =>
    phase === "plan" || (phase === "delete" && isDesiredAbsent(settings))
      ? []
      : [readFailureRefusal(`The ${noun} ${settings.name}`, failure)];

/** Returns the tools that change the accounts of a host. */
export const toolsFor = ({ hasShadowUtils }: AccountDatabase): AccountTools =>
  hasShadowUtils ? shadowUtils : accountFiles;
