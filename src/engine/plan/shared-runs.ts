/** @module Plans the steps that run on all their hosts together, such as a playbook. See `findSharedRun`. */

import { findSharedRun, runsAnsible, separateRunsError } from "../../core/index.ts";
import { isUnknown } from "../../values/value.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { listAllInstanceKeys } from "../evaluate/resources/instance-expansion.ts";
import { getInstanceSubject } from "../evaluate/resources/instance-identity.ts";
import { getRevision } from "./idle-revisions.ts";
import { instanceLocation } from "./instance-diagnostics.ts";
import type { PlannedInstance } from "./planned-instance.ts";
import type { PlannerWorkingState } from "./planning-state.ts";

/** Checks whether the apply of an instance takes part in a shared run. A sharded run decodes `planned` only if it is read. */
export const isInSharedRun = (instance: PlannedInstance): boolean =>
  instance.decision.action !== "none" &&
  runsAnsible(instance.type.name) &&
  findSharedRun(instance.type.name, instance.planned) !== undefined &&
  isUnknown(getRevision(instance.planned)!);

/**
 * Returns the instances of a resource that have no run of their own, but must join that of another host. Reports an error if
 * a run would have hosts in other shards.
 */
export function listJoiningInstances(
  { shard, expansions, selection }: PlannerWorkingState,
  instances: readonly PlannedInstance[],
  problems: DiagnosticCollector,
): ReadonlySet<PlannedInstance> {
  const running = instances.filter(isInSharedRun);
  if (running.length === 0) return new Set();
  const { resource, loaded, subject } = running[0]!;
  const expansion = expansions.get(resource)!;
  const isForeign = listAllInstanceKeys(expansion).some((key) => {
    const other = getInstanceSubject(loaded!.resource, resource, key, expansion);
    return shard?.ownsHost(other.host) === false && selection.includes(resource, other);
  });
  if (isForeign)
    problems.report({
      ...separateRunsError("Each shard of a fleet runs in a process of its own", "without the fleet block"),
      ...instanceLocation(subject),
    });
  const keys = new Set(running.map((one) => one.subject.ownKey));
  return new Set(
    instances.filter(
      (one) =>
        keys.has(one.subject.ownKey) && !isInSharedRun(one) && findSharedRun(one.type.name, one.planned),
    ),
  );
}
