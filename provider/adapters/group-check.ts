/** @module Refuses a plan that removes objects while a group in the state has vanished from the inventory. */
import { deletesFromHost, type Provider } from "../../src/core/index.ts";
import { detectDestroy, detectRefreshOnly, isApplyingFile } from "./engine-command.ts";
import { withPlanCheck } from "./plan-check.ts";

export function withGroupCheck(provider: Provider): Provider {
  const groups = provider.storedGroups;
  return withPlanCheck(provider, isApplyingFile, () => {
    if (detectDestroy() || detectRefreshOnly()) groups?.pause();
    let removesObjects = false;
    // The removal may be planned before the instance that has stored the group is read.
    return ({ type, decision, prior, planned }) => {
      removesObjects ||= deletesFromHost({ type, decision, before: prior, after: planned });
      return removesObjects ? groups?.listErrors()[0] : undefined;
    };
  });
}
