/** @module The options that planning and applying one shard have in common. */

import type { PlanStateOptions } from "../../engine/embedded/plan-state.ts";
import type { HostConnections, Project } from "../../engine/engine.ts";
import type { LoadedConfiguration } from "../../engine/evaluate/load-configuration.ts";
import { oncePerRun, type RunCache } from "../../engine/evaluate/run-cache.ts";
import type { EventSink, ResultEvent } from "../../engine/event.ts";
import { maskConfiguredSecrets } from "../../engine/inspect/validate.ts";
import type { RunOnceHosts } from "../../engine/plan/stored/run-once-hosts.ts";
import type { Plan } from "../../engine/plan.ts";
import { normalizeSelection, type RunFilterOptions } from "../../engine/select/selection-options.ts";
import type { UnmanagedCheckRequest } from "../../survey/report/host-findings.ts";
import { type ShardHosts, ShardImports } from "./shard-imports.ts";
import type { ShardImportLists } from "./shard-plan.ts";

/** The settings of a sharded run that are the same for all shards. */
export interface FleetRunSettings {
  readonly project: Pick<Project, "configuration" | "variables" | "root">;
  readonly mode: Plan["mode"];
  readonly refresh: boolean;
  readonly replace: readonly string[];
  /** Whether to record handlers and commands as done on hosts that are already configured (`-adopt`). */
  readonly adopts?: boolean | undefined;
  /** Whether frozen hosts are changed like any other (`-include-frozen`). */
  readonly includesFrozen?: boolean | undefined;
  /** Whether to continue without the hosts that cause errors (`-keep-going`). The default is false. */
  readonly keepsGoing?: boolean | undefined;
  /** Set if a drift check also surveys its hosts for unmanaged objects. */
  readonly survey?: UnmanagedCheckRequest | undefined;
  readonly selection: RunFilterOptions;
  /** The hosts on which the shards store the `run_once` steps. */
  readonly runOnceHosts?: RunOnceHosts | undefined;
  readonly planTime: Date;
  readonly runCache: RunCache;
}

export interface ShardRunOptions extends FleetRunSettings {
  /** The ID of the run. */
  readonly run: string;
  readonly hosts: ShardHosts;
  readonly imports: ShardImportLists;
  /** The zones whose hosts may be contacted. The default is all zones. */
  readonly zones?: readonly string[] | undefined;
  readonly connections: Pick<HostConnections, "provider" | "sessions">;
  readonly events: EventSink;
  /** Is present if the events reach the client through the backend. */
  readonly eventLog?: EventLog | undefined;
}

/** The stored events of one shard. Both methods throw a `BackendError` on failure. */
export interface EventLog {
  /** Emits those results of an earlier attempt that it has failed to store. */
  restore(results: readonly ResultEvent[]): Promise<void>;
  /** Stores all events that have been emitted. */
  flush(): Promise<void>;
}

/**
 * Converts the options of a shard to those of the planner.
 * The second argument names the unreachable and the failed hosts to exclude.
 */
export const toPlanStateOptions = (
  { project, mode, refresh, replace, adopts, selection, connections, events }: ShardRunOptions,
  {
    skipped = [],
    downTargets = [],
    failed = [],
  }: Pick<RunFilterOptions, "skipped" | "downTargets" | "failed">,
): Omit<PlanStateOptions, "shard"> => ({
  ...normalizeSelection({ ...selection, skipped, downTargets, failed }),
  configuration: project.configuration,
  variables: project.variables,
  provider: connections.provider,
  mode,
  refresh,
  replace,
  adopts,
  events,
});

/**
 * Loads the root module around a procedure, and masks the secrets that its circuits have deployed to the shard's hosts,
 * because the procedure's commands can print them. Returns undefined if the run is not a procedure.
 */
export function loadCircuitsOfProcedure({
  project: { root },
  hosts,
  runCache,
  connections: { provider },
}: ShardRunOptions): LoadedConfiguration | undefined {
  if (root === undefined) return undefined;
  const cache = oncePerRun<RunCache>(runCache, "root module", () => new Map());
  return maskConfiguredSecrets({ ...root, provider, shard: new ShardImports(hosts, new Map(), cache) });
}
