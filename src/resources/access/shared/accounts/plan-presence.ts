/**
 * @module Plans the values that a host picks for an account that is created, replaced or deleted.
 */
import type { ResourceDiff } from "../../../../revision/resource-diff.ts";

/** @param names of the settings that the host picks where the configuration leaves them out */
export const planPicked =
  (...names: readonly string[]) =>
  (diff: ResourceDiff): void => {
    const isAbsent = diff.get("state") === "absent";
    const mayCome = !diff.isKnown("state") || diff.prior("state") === "absent" || diff.hasChange("name");
    for (const name of names.filter((one) => diff.config(one) === null)) {
      if (isAbsent) diff.setNew(name, null);
      else if (mayCome) diff.setNewComputed(name);
    }
  };
