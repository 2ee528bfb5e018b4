/** @module Implements `conn3x shards move`. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import { rootShardId, type Shard } from "../shard.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import { type AssignmentRules, assignHosts, newShardKeyword } from "./host-assignment.ts";
import { relocateInstances } from "./relocate-instances.ts";
import { type FleetLayout, unsplitStateError } from "./select-shards.ts";
import {
  indexByHost,
  readShardMap,
  type ShardMap,
  unfinishedOperationError,
  updateShardMap,
} from "./shard-map.ts";
import { ShardCommandError, withShardSession } from "./shard-session.ts";

export interface HostMoveRequest {
  readonly hosts: readonly string[];
  /** The ID of an existing shard, or `new`. */
  readonly destination: string;
  /** The time to wait for a run that uses one of the shards, in milliseconds. */
  readonly lockTimeout: number;
}

/** A host that has changed its shard. `from` is undefined if it had none. */
interface HostMove {
  readonly host: string;
  readonly from: string | undefined;
  readonly to: string;
}

/**
 * Moves hosts and their instances to another shard, together with the hosts that must share a shard with them. It first
 * finishes an interrupted split or move.
 *
 * @throws BackendError or ShardCommandError
 */
export const moveHosts = (
  storage: FleetStorage,
  layout: FleetLayout,
  request: HostMoveRequest,
): Promise<readonly HostMove[]> =>
  withShardSession(
    storage,
    { operation: "shards move", lockTimeout: request.lockTimeout },
    async (session) => {
      const { shards: before, pending } = requireMap(await readShardMap(storage));
      // Only a split can finish a split, because the root state may not have its marker yet.
      if (pending !== undefined && pending.work !== "move")
        throw new ShardCommandError(unfinishedOperationError(pending));
      if (pending !== undefined)
        await relocateInstances(
          session,
          before.map(({ id }) => id),
          before,
          layout.hosts,
        );
      const planned = listMoves(before, reassignHosts(before, request, layout));
      if (planned.length === 0) return [];
      await session.reserve(planned.flatMap(({ from, to }) => [from ?? rootShardId, to]));
      const command = `conn3x shards move ${request.hosts.join(" ")} ${request.destination}`;
      let moves = planned;
      const { shards } = await updateShardMap(session.storage, (current) => {
        // A plan may have assigned new hosts in the meantime.
        const next = reassignHosts(requireMap(current).shards, request, layout);
        moves = listMoves(requireMap(current).shards, next);
        return { shards: next, pending: { work: "move", command } };
      });
      await relocateInstances(
        session,
        moves.flatMap(({ from }) => from ?? []),
        shards,
        layout.hosts,
      );
      return moves;
    },
  );

function requireMap(map: ShardMap | undefined): ShardMap {
  if (map === undefined) throw new ShardCommandError(unsplitStateError);
  return map;
}

function listMoves(before: readonly Shard[], after: readonly Shard[]): readonly HostMove[] {
  const previous = indexByHost(before);
  return [...indexByHost(after)]
    .map(([host, { id }]) => ({ host, from: previous.get(host)?.id, to: id }))
    .filter(({ from, to }) => from !== to);
}

/** Returns the shards after a move. Repeating a completed move changes nothing. */
function reassignHosts(
  shards: readonly Shard[],
  { hosts, destination }: HostMoveRequest,
  rules: AssignmentRules,
): readonly Shard[] {
  const assigned = indexByHost(shards);
  const isKnown = (host: string) => assigned.has(host) || rules.placements.has(host);
  const unknown = hosts.find((host) => !isKnown(host));
  if (unknown !== undefined) throw new ShardCommandError(unknownHostError(unknown, [...assigned.keys()]));
  const moving = new Set(hosts.flatMap((host) => rules.groups.get(host) ?? host).filter(isKnown));
  const remaining = shards.map((shard) => ({
    ...shard,
    hosts: shard.hosts.filter((host) => !moving.has(host)),
  }));
  if (destination === newShardKeyword) {
    const getZone = (host: string) =>
      [host, ...(rules.groups.get(host) ?? [])].flatMap((one) => rules.placements.get(one)?.zone ?? [])[0] ??
      assigned.get(host)!.zone;
    const vacated = new Set(remaining.filter((shard) => shard.hosts.length === 0).map(({ id }) => id));
    const isSeparate = (host: string) =>
      assigned.get(host)?.zone === getZone(host) && vacated.has(assigned.get(host)!.id);
    const isGrouped = (host: string) =>
      (rules.groups.get(host) ?? []).filter(isKnown).every((one) => assigned.get(one) === assigned.get(host));
    if ([...moving].every((host) => isSeparate(host) && isGrouped(host))) return shards;
    const placements = new Map([...moving].map((host) => [host, { zone: getZone(host) }]));
    return assignHosts(remaining, moving, { ...rules, placements }, false);
  }
  const target = shards.find(({ id }) => id === destination);
  if (target === undefined) throw new ShardCommandError(unknownShardError(destination, shards));
  const problem = checkDestination(target, moving, rules);
  if (problem !== undefined) throw new ShardCommandError(problem);
  return remaining.map((shard) =>
    shard.id === target.id ? { ...shard, hosts: [...shard.hosts, ...moving].sort() } : shard,
  );
}

function checkDestination(
  target: Shard,
  moving: ReadonlySet<string>,
  { placements, groups, shardSize }: AssignmentRules,
): Diagnostic | undefined {
  const outside = [...moving].find((host) => (placements.get(host)?.zone ?? target.zone) !== target.zone);
  if (outside !== undefined)
    return invalidDestinationError(
      `The shard ${target.id} is in zone "${target.zone}", but the host ${outside} is in zone "${placements.get(outside)!.zone}". Set the host's zone in the configuration first, or choose a shard of its zone.`,
    );
  const present = new Set(target.hosts);
  // The old name of a renamed host needs no place of its own.
  const needsPlace = (host: string, group = groups.get(host) ?? [host]) =>
    !group.some((one) => present.has(one)) &&
    (placements.has(host) || !group.some((one) => placements.has(one)));
  const added = [...moving].filter((host) => needsPlace(host));
  if (added.length === 0 || present.size + added.length <= shardSize) return undefined;
  return invalidDestinationError(
    `The shard ${target.id} would have ${present.size + added.length} hosts, but shard_size is ${shardSize}. Choose another shard, or "${newShardKeyword}" to create one.`,
  );
}

const invalidDestinationError = (detail: string): Diagnostic =>
  errorDiagnostic("invalid-destination-shard", "Invalid destination shard", detail);

const unknownShardError = (id: string, shards: readonly Shard[]): Diagnostic =>
  invalidDestinationError(
    `No shard that can hold hosts has the ID ${quoted(id)}.${didYouMean(
      id,
      shards.map((shard) => shard.id),
    )} The last argument must be a shard from "conn3x shards list", or "${newShardKeyword}" to create one.`,
  );

const unknownHostError = (host: string, known: readonly string[]): Diagnostic =>
  errorDiagnostic(
    "undeclared-reference",
    `Unknown host ${host}`,
    `This host is neither in the configuration nor in a shard.${didYouMean(host, known)}`,
  );
