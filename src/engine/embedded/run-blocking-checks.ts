/** @module Defines checks that can stop a run even though the configuration is valid, such as deadlock detection. */
import type { Configuration } from "../../compiler/index.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { displayName } from "../../values/step-name.ts";
import { buildTaskGroups } from "../apply/task-groups.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { sortTopologically } from "../graph/topological-sort.ts";
import type { PlanningResult } from "../plan/planning-result.ts";
import { checkNotSharded, withShardedMarker } from "../state/sharded-marker.ts";
import type { StateFile } from "../state/state.ts";
import { subjectFromAddress } from "../step-address.ts";

/**
 * Reports an error if a rollout or `order = "host"` would deadlock. For example, step 2 on the first host may depend on
 * a resource that needs step 1 on all hosts, while the other hosts are waiting for the first to finish.
 */
export function checkForDeadlock(
  loaded: LoadedConfiguration,
  decided: Pick<PlanningResult, "deletes" | "others" | "reads" | "hostSchedules">,
  problems: DiagnosticCollector,
): void {
  if (decided.hostSchedules.size === 0) return;
  const groups = buildTaskGroups({ ...decided, loaded });
  const { cycle } = sortTopologically(new Map(groups.map(({ name, after }) => [name, after])));
  if (cycle === undefined) return;
  const resources = [...new Set(cycle.map((name) => displayName(subjectFromAddress(name.split(" ")[1]!))))];
  problems.report(
    errorDiagnostic(
      "host-dependency-cycle",
      "Dependency cycle between hosts",
      `A rollout or order = "host" is set in circuit ${[...decided.hostSchedules.keys()].join(", ")}, but a dependency outside the circuit requires one step to finish on all hosts before a later step starts. The cycle involves ${resources.join(", ")}. Remove that dependency, or remove the rollout or order setting.`,
    ),
  );
}

/**
 * Reports an error if the state contains resources of other providers, which the embedded engine can neither update nor
 * destroy. The marker of a sharded workspace is an error only without a `fleet` block.
 */
export function checkForForeignResources(
  file: StateFile,
  problems: DiagnosticCollector,
  { fleet }: Pick<Configuration, "fleet">,
): void {
  const sharded = fleet === undefined ? checkNotSharded(file) : undefined;
  if (sharded !== undefined) problems.report(sharded);
  const { foreign } = withShardedMarker(file, false);
  const managed = foreign.filter(({ mode }) => mode === "managed").map(({ address }) => address);
  if (managed.length === 0) return;
  problems.report(
    errorDiagnostic(
      "state-requires-external-engine",
      "State requires an external engine",
      `The embedded engine cannot manage ${managed.join(", ")}. These resources belong to another provider, a provider alias, or a provider that is configured in a module. Use -engine=tofu.`,
    ),
  );
}
