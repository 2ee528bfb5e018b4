/** @module Finds the steps of a host in a state, without a plan and without decoding instances that are not needed. */
import { decodePrivate, isDelegated, lastApplied, type Provider, providerSchema } from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { getDeclaredRoute } from "../../host/login/index.ts";
import type { StoredInstance as StoredStep } from "../../survey/index.ts";
import { memoizeByString } from "../../values/memoize.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { stepPath } from "../../values/step-name.ts";
import { getInstanceSubject } from "../evaluate/resources/instance-identity.ts";
import type { StateFile } from "../state/state.ts";
import { listStoredInstances } from "../state/stored-instances.ts";
import type { TargetHost } from "./hosts.ts";

export interface StoredStepLookup {
  /** Lists the instances on a host's machine, including the steps of other hosts that act on it with `run_on`. */
  readonly findOnHost: (target: TargetHost) => readonly StoredStep[];
  /** Lists the instances of a resource type on all hosts. The result is cached. */
  readonly findByType: (type: string) => readonly StoredStep[];
}

/**
 * Returns functions that list the instances of a state, as they were last applied.
 *
 * @param report receives the errors for instances that cannot be decoded
 */
export function createStoredStepLookup(
  state: StateFile,
  provider: Pick<Provider, "upgradeState">,
  report: (diagnostics: readonly Diagnostic[]) => void,
): StoredStepLookup {
  const all = listStoredInstances(state).map((one) => ({
    ...one,
    subject: getInstanceSubject(undefined, one.resource, one.stored.key),
  }));
  const decode = ({ type, stored, subject }: (typeof all)[number]) => {
    const { value, diagnostics } = provider.upgradeState(type, stored.schemaVersion, stored.attributes);
    report(diagnostics);
    if (value === undefined) return [];
    const object = lastApplied(value, decodePrivate(providerSchema.resources.get(type)!, stored.private));
    return {
      type,
      object,
      name: stepPath(subject),
      circuit: subject.circuit,
      machine: getDeclaredRoute(getPath(value, at("ssh"))),
    };
  };
  const byHost = Map.groupBy(all, ({ subject }) => subject.host);
  const mayBeDelegated = all.filter(({ stored }) => /"delegated": *true/.test(stored.attributes));
  const delegated = Map.groupBy(
    mayBeDelegated.flatMap(decode).filter(({ object }) => isDelegated(object)),
    ({ machine }) => machine,
  );
  const findOnHost = ({ host, circuit }: TargetHost) => {
    const own = (byHost.get(host) ?? []).flatMap(decode).filter(({ object }) => !isDelegated(object));
    // Two circuits can use one name for different machines.
    const machine = (own.find((one) => one.circuit === circuit) ?? own[0])?.machine;
    return [...own.filter((one) => one.machine === machine), ...((machine && delegated.get(machine)) || [])];
  };
  const findByType = memoizeByString(100, (type) => all.filter((one) => one.type === type).flatMap(decode));
  return { findOnHost, findByType };
}
