/** @module Drops the warnings that blame an object which the configuration itself manages. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { getDeclaredRoute, getSshBlock } from "../../host/login/index.ts";
import { HostModel } from "../../model/host-model.ts";
import { memoize } from "../../values/memoize.ts";
import { isNull, type Value } from "../../values/value.ts";
import { toModelStep } from "../claims/model-step.ts";

/** A stored or planned instance. Its object has no sensitivity marks. */
interface Instance {
  readonly address: string;
  readonly type: string;
  readonly object: Value;
}

/**
 * Returns the diagnostics without those whose `key` another instance on the same host sets or delivers.
 *
 * @param listInstances is only called if a diagnostic has a key
 */
export function omitClaimedWarnings(
  diagnostics: readonly Diagnostic[],
  listInstances: () => readonly Instance[],
): readonly Diagnostic[] {
  if (diagnostics.every(({ key }) => key === undefined)) return diagnostics;
  const instances = listInstances().filter(({ object }) => !isNull(object));
  const byHost = Map.groupBy(instances, ({ object }) => getDeclaredRoute(getSshBlock(object)));
  const neighbours = new Map([...byHost.values()].flatMap((all) => all.map(({ address }) => [address, all])));
  const getModel = memoize((all: readonly Instance[]) => new HostModel(all.map(toStep)));
  return diagnostics.filter(({ key, address = "" }) => {
    if (key === undefined) return true;
    const claimants = getModel(neighbours.get(address) ?? []).at(key);
    const isClaimed = claimants.some(
      ({ step, claim: { role } }) =>
        step.instance.resource !== address && (role === "sets" || role === "delivers"),
    );
    return !isClaimed;
  });
}

const toStep = ({ address, type, object }: Instance) =>
  toModelStep({ type, after: object, marks: [], subject: { address }, resource: address });
