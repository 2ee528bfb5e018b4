/** @module Relates the instances whose objects use another object to the instances that manage that object. */

import { isOnObject } from "../../model/claim.ts";
import type { Step } from "../../model/host-model.ts";
import { HostModel } from "../../model/host-model.ts";
import { startsWithPath } from "../../model/key.ts";
import { kinds } from "../../resources/index.ts";
import { groupBy } from "../../values/group-by.ts";
import type { Value } from "../../values/value.ts";
import { findHost, getExtent } from "../forecast/instance-transition.ts";

/**
 * Returns a pair for each instance that uses the object of another one, such as a container and its network. Paths are left
 * out, because using a path does not prevent its deletion. So are objects that use each other.
 */
export function findUsedObjects<I extends { readonly type: string; readonly object: Value }>(
  instances: readonly I[],
): readonly (readonly [user: I, owner: I])[] {
  const candidates = instances.filter(({ type }) => {
    const kind = kinds.get(type);
    return kind?.role === "step" && typeof kind.occupies.reach === "function";
  });
  return [...groupBy(candidates, ({ type, object }) => findHost(type, object)).values()].flatMap((local) => {
    const steps = local.map((instance) => ({
      instance,
      ...getExtent(instance.type, instance.object, {}),
      isCertain: true,
      isChanging: true,
    }));
    const model = new HostModel(steps);
    const listOwners = ({ claims }: Step) =>
      claims
        .filter(
          ({ key, role }) => !startsWithPath(key) && (role === "needs" || role === "creates-if-missing"),
        )
        .flatMap(({ key }) => model.at(key))
        .flatMap(({ step, claim }) => (claim.role === "sets" && isOnObject(claim) ? step : []));
    return steps.flatMap((user) =>
      listOwners(user)
        .filter((owner) => !listOwners(owner).includes(user))
        .map((owner) => [user.instance, owner.instance] as const),
    );
  });
}
