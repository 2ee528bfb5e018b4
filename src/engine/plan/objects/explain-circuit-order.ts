/** @module Adds the effects of the order of circuits to the errors of an instance (rule X13). */

import { findMentionedObject } from "../../../core/index.ts";
import { appendDetail, type Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../../diagnostics/name-list.ts";
import { memoize } from "../../../values/memoize.ts";
import { getCircuitRank, suggestDependency } from "../../evaluate/circuit-order.ts";
import { getInventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { PlannedInstance } from "../planned-instance.ts";

/**
 * Names the later circuit that creates a missing object, and the circuits that an unreachable host blocks.
 *
 * @param diagnostics the diagnostics of the failed instance, without secrets
 * @param all the instances of the plan
 */
export function explainCircuitOrder(
  { subject }: PlannedInstance,
  diagnostics: readonly Diagnostic[],
  all: readonly PlannedInstance[],
  loaded: LoadedConfiguration,
): readonly Diagnostic[] {
  const { ranks } = loaded.circuitOrder;
  const rank = getCircuitRank(ranks, subject);
  if (rank === undefined || ranks.size < 2 || !ranks.has(subject.circuit!)) return diagnostics;
  const later = (groupChangesByHost(all).get(subject.host) ?? []).filter(
    (one) => one.loaded !== undefined && (getCircuitRank(ranks, one.subject) ?? rank) > rank,
  );
  return diagnostics.map((error) => {
    if (error.severity !== "error") return error;
    const explanation =
      error.code === "host-unreachable"
        ? describeBlockedCircuits(subject, later, loaded)
        : describeLaterCreator(error, subject.circuit!, later, loaded);
    return explanation === undefined ? error : appendDetail(error, explanation);
  });
}

const groupChangesByHost = memoize((all: readonly PlannedInstance[]) =>
  Map.groupBy(
    all.filter(({ decision }) => decision.action !== "none"),
    ({ subject }) => subject.host,
  ),
);

function describeBlockedCircuits(
  { circuit, host }: PlannedInstance["subject"],
  later: readonly PlannedInstance[],
  loaded: LoadedConfiguration,
): string | undefined {
  const unfinished = new Set([circuit!, ...later.map(({ subject }) => subject.circuit!)]);
  const blocked = [...unfinished]
    .flatMap((name) => groupByDependency(loaded).get(name) ?? [])
    .filter(({ dependent }) => !getInventory(loaded).has(dependent, host!));
  if (blocked.length === 0) return undefined;
  const [dependents, dependencies] = (["dependent", "dependency"] as const).map((side) =>
    formatNameList([...new Set(blocked.map((one) => `"${one[side]}"`))]),
  );
  return `This also blocks ${dependents} on all hosts, because of the dependency on ${dependencies}. To continue without this host, add -limit '!${host}'.`;
}

const groupByDependency = memoize(({ circuitOrder }: LoadedConfiguration) =>
  Map.groupBy(
    [...circuitOrder.dependencies].flatMap(([dependent, others]) =>
      [...others].map((dependency) => ({ dependent, dependency })),
    ),
    ({ dependency }) => dependency,
  ),
);

function describeLaterCreator(
  { detail }: Diagnostic,
  circuit: string,
  later: readonly PlannedInstance[],
  loaded: LoadedConfiguration,
): string | undefined {
  for (const { subject, type, planned, decision } of later) {
    const object = findMentionedObject(detail, type.name, planned, decision.action === "create");
    if (object === undefined || decision.found) continue;
    const { circuit: creator = "", member } = subject;
    const isDependent = loaded.circuitOrder.dependencies.get(creator)?.has(circuit);
    const entry = isDependent ? undefined : suggestDependency(loaded, circuit, creator);
    const advice = entry
      ? `Add depends_on = [${entry.reference}] to ${entry.block}.`
      : "Move that step to an earlier circuit.";
    return `Step "${member}" of circuit "${creator}" manages ${object}, but that circuit runs after "${circuit}". ${advice}`;
  }
  return undefined;
}
