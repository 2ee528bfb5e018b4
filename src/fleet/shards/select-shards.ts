/** @module Finds the shards that a run opens. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Project, RunFilterOptions } from "../../engine/index.ts";
import { hasShardedMarker } from "../../engine/state/sharded-marker.ts";
import { listStateEntries, type StateEntry } from "../../engine/state/state-entries.ts";
import { rootShardId, type Shard } from "../shard.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import { type FleetHosts, loadFleetHosts } from "./fleet-hosts.ts";
import {
  type AssignmentRules,
  assignHosts,
  checkAssignment,
  createAssignmentRules,
} from "./host-assignment.ts";
import {
  createRootShard,
  indexByHost,
  readShardMap,
  unfinishedOperationError,
  updateShardMap,
} from "./shard-map.ts";
import { collectDiagnostics, readShardState, ShardCommandError, withShardSession } from "./shard-session.ts";

type HostInputs = Pick<Project, "configuration" | "variables" | "root">;

/** The hosts of a configuration, with the constraints on their shards. */
export interface FleetLayout extends AssignmentRules {
  readonly hosts: FleetHosts;
}

/**
 * Assigns new hosts to shards, and returns the shards that a run needs. A workspace without instances on hosts becomes
 * sharded on the first call.
 *
 * @param isReadOnly whether to write nothing, so that the hosts of a configuration that is never applied leave no trace
 * @returns the root shard, followed by the shards that contain a host which `-limit` selects. The list is empty after an
 *   error.
 */
export async function selectShards(
  storage: FleetStorage,
  project: HostInputs,
  { limit = [] }: RunFilterOptions,
  isReadOnly = false,
): Promise<{ readonly shards: readonly Shard[]; readonly diagnostics: readonly Diagnostic[] }> {
  const { result = [], diagnostics } = await collectDiagnostics(async () => {
    const layout = loadFleetLayout(project, limit.length > 0);
    const shards = await (isReadOnly ? previewShards : prepareShards)(storage, layout);
    const { selected, problems } = layout.hosts.applyLimit(
      limit,
      shards.flatMap(({ hosts }) => hosts),
    );
    if (problems.length > 0) throw new ShardCommandError(...problems);
    const names = new Set(selected.filter((host) => layout.hosts.procedureHosts?.has(host) ?? true));
    const needed: Shard[] = [
      { ...createRootShard([layout.rootZone]), ...(isReadOnly && { provisionalHosts: [] }) },
    ];
    for (const shard of shards.filter(({ hosts }) => hosts.some((host) => names.has(host)))) {
      // A zone whose hosts have all been destroyed and removed must not require a worker any longer.
      const isNeeded =
        shard.hosts.some((host) => layout.placements.has(host)) || (await hasRecords(storage, shard.id));
      if (isNeeded) needed.push(shard);
    }
    return needed;
  });
  return { shards: result, diagnostics };
}

/**
 * Evaluates the hosts of a configuration that has a `fleet` block.
 * @throws ShardCommandError if the block is missing, or if the hosts are invalid
 */
export function loadFleetLayout(project: HostInputs, needsGroups = false): FleetLayout {
  const { hosts, problems } = loadFleetHosts(project, needsGroups);
  if (hosts === undefined) throw new ShardCommandError(...problems);
  const { fleet } = project.configuration;
  if (fleet === undefined) throw new ShardCommandError(missingFleetBlockError);
  return { ...createAssignmentRules(hosts, fleet.shardSize), hosts };
}

/**
 * Makes sure that the workspace is sharded and that every configured host has a valid shard.
 * @returns all shards except the root shard
 */
export async function prepareShards(storage: FleetStorage, layout: FleetLayout): Promise<readonly Shard[]> {
  const { stored, isMarked } = await readAssignment(storage, layout);
  if (!isMarked) await initialiseWorkspace(storage, layout);
  const assign = (shards: readonly Shard[]) => assignHosts(shards, layout.placements.keys(), layout);
  const { shards } =
    stored !== undefined && assign(stored.shards) === stored.shards
      ? stored
      : await updateShardMap(storage, (current) => {
          if (current === undefined) throw new ShardCommandError(unsplitStateError);
          if (current.pending !== undefined)
            throw new ShardCommandError(unfinishedOperationError(current.pending));
          const assigned = assign(current.shards);
          return assigned === current.shards ? current : { shards: assigned };
        });
  return requireValidAssignment(shards, layout);
}

/** Returns the shards that {@link prepareShards} would return, and writes nothing. */
async function previewShards(storage: FleetStorage, layout: FleetLayout): Promise<readonly Shard[]> {
  const known = (await readAssignment(storage, layout)).stored?.shards ?? [];
  const assigned = indexByHost(known);
  return requireValidAssignment(assignHosts(known, layout.placements.keys(), layout), layout).map((shard) => {
    const provisionalHosts = shard.hosts.filter((host) => !assigned.has(host));
    return provisionalHosts.length === 0 ? shard : { ...shard, provisionalHosts };
  });
}

/** Reads the shard map and the marker of the root state, and checks that a run may use the workspace. */
async function readAssignment(storage: FleetStorage, layout: FleetLayout) {
  const [stored, root] = await Promise.all([readShardMap(storage), readShardState(storage, rootShardId)]);
  if (stored?.pending !== undefined) throw new ShardCommandError(unfinishedOperationError(stored.pending));
  const isMarked = hasShardedMarker(root);
  if (isMarked && stored === undefined && (await readShardMap(storage)) === undefined)
    throw new ShardCommandError(missingShardMapError(storage));
  if (!isMarked) requireNoHosts(layout, listStateEntries(root));
  return { stored, isMarked };
}

function requireValidAssignment(shards: readonly Shard[], layout: FleetLayout): readonly Shard[] {
  const problems = checkAssignment(shards, layout);
  if (problems.length > 0) throw new ShardCommandError(...problems);
  return shards;
}

function requireNoHosts({ hosts }: FleetLayout, entries: readonly StateEntry[]): void {
  if (entries.some(({ resource, key }) => hosts.findOwner(resource, key) !== undefined))
    throw new ShardCommandError(unsplitStateError);
}

/** Stores an empty map and then marks the root state. After a kill between the two, the next run repeats both. */
async function initialiseWorkspace(storage: FleetStorage, layout: FleetLayout) {
  await withShardSession(storage, { operation: "shards split", lockTimeout: 0 }, (session) =>
    session.edit(rootShardId, async (store) => {
      requireNoHosts(layout, listStateEntries(store.state, store.begun));
      await updateShardMap(storage, (current) => current ?? { shards: [] });
      store.setSharded(true);
    }),
  );
}

/** Checks whether a shard has an instance or a journal. */
async function hasRecords(storage: FleetStorage, shard: string): Promise<boolean> {
  const backend = storage.openState(shard);
  const journal = await backend.journal.read().finally(() => backend.close());
  return journal !== undefined || (await readShardState(storage, shard)).resources.size > 0;
}

export const unsplitStateError = errorDiagnostic(
  "state-not-sharded",
  "State is not sharded",
  'The configuration has a fleet block, but this workspace still has a single state. Run "conn3x shards split" to divide it into shards, or remove the block.',
);

export const missingShardMapError = ({ name }: FleetStorage): Diagnostic =>
  errorDiagnostic(
    "shard-map-missing",
    "Missing shard map",
    `The state is marked as sharded, but ${name} has no record of the shards. The backend may have been copied or restored incompletely. Run "conn3x shards split" to rebuild the record from the states of the shards.`,
  );

export const missingFleetBlockError = errorDiagnostic(
  "fleet-block-missing",
  "Missing fleet block",
  'This command needs a fleet block. Add "fleet {}" to a .circuit.hcl file of the root module.',
);
