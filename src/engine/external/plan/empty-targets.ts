/**
 * @module Steps with keys of their own that have none on the targeted hosts. An engine takes all instances of a resource
 * that a target comes after, unless a target names some of them: it would do such a step on all other hosts, out of turn.
 */

import { instanceAddress } from "../../../values/address.ts";
import type { Loaded } from "../../evaluate/load.ts";
import { addressParts, resourceOf } from "./subjects.ts";

/** No such step has this key: theirs are `HOST/KEY`. */
const noInstance = "none";

/** Adds a target without an instance for each of these steps in the targets' own circuits. */
export function withEmptyTargets(targets: readonly string[], { resources }: Loaded): readonly string[] {
  const targeted = new Set(targets.flatMap((target) => addressParts(target) ?? []).map(resourceOf));
  const originOf = (address: string) => resources.get(address)?.resource.origin;
  const passed = [...targeted].flatMap((address) =>
    (resources.get(address)?.allAfter ?? []).filter((earlier) => {
      const { ownKeys, runOnce, circuit } = originOf(earlier) ?? {};
      return ownKeys && !runOnce && circuit === originOf(address)?.circuit && !targeted.has(earlier);
    }),
  );
  return [...targets, ...[...new Set(passed)].map((address) => instanceAddress(address, noInstance))];
}
