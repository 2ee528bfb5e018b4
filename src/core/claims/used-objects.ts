/** @module Relates the instances whose objects use another object to the instances that manage that object. */

import { isOnObject } from "../../model/claim.ts";
import { HostModel } from "../../model/host-model.ts";
import { containsKey, startsWithPath } from "../../model/key.ts";
import { kinds } from "../../resources/index.ts";
import type { Value } from "../../values/value.ts";
import { listCovers, mayCover } from "../covers/list-covers.ts";
import { findDeclaredRoute, getExtent, isEnabledObject } from "../forecast/instance-transition.ts";

/**
 * Returns a pair for each instance that uses the object of another one, such as a container and its network, or a file and
 * the mount above it. Other paths are left out, because using a path does not prevent its deletion. So are objects that
 * use each other.
 */
export function findUsedObjects<I extends { readonly type: string; readonly object: Value }>(
  instances: readonly I[],
): readonly (readonly [user: I, owner: I])[] {
  const enabled = instances.filter(({ object }) => isEnabledObject(object));
  return [...Map.groupBy(enabled, ({ type, object }) => findDeclaredRoute(type, object)).values()].flatMap(
    (local) => {
      if (!local.some(({ type }) => mayBeUsed(type) || mayCover(type))) return [];
      const steps = local.map((instance) => ({
        instance,
        ...getExtent(instance.type, instance.object, {}),
        covers: mayCover(instance.type) ? listCovers(instance.type, instance.object) : [],
        isCertain: true,
        isChanging: true,
      }));
      const model = new HostModel(steps.filter(({ instance }) => mayBeUsed(instance.type)));
      const mounts = steps.filter(({ covers }) => covers.length > 0);
      const listOwners = ({ claims }: (typeof steps)[number]) => [
        ...claims
          .filter(
            ({ key, role }) => !startsWithPath(key) && (role === "needs" || role === "creates-if-missing"),
          )
          .flatMap(({ key }) => model.at(key))
          .flatMap(({ step, claim }) => (claim.role === "sets" && isOnObject(claim) ? step : [])),
        ...mounts.filter(({ covers }) =>
          covers.some((one) => claims.some(({ key }) => containsKey(one, key))),
        ),
      ];
      return steps.flatMap((user) =>
        listOwners(user)
          .filter((owner) => !listOwners(owner).includes(user))
          .map((owner) => [user.instance, owner.instance] as const),
      );
    },
  );
}

function mayBeUsed(type: string): boolean {
  const kind = kinds.get(type);
  return kind?.role === "step" && typeof kind.occupies.reach === "function";
}
