/** @module Decides which shard stores each host. It performs no I/O. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Shard } from "../shard.ts";
import type { FleetHosts } from "./fleet-hosts.ts";
import { createRootShard, indexByHost } from "./shard-map.ts";

/** The destination of `conn3x shards move` that creates a shard. */
export const newShardKeyword = "new";

/** The constraints on the shard of each host. */
export interface AssignmentRules {
  readonly placements: FleetHosts["placements"];
  readonly shardSize: number;
  /** The zone of the root shard. Hosts that exist only in the state are assigned to it. */
  readonly rootZone: string;
  /** For each host that must share a shard with others, all members of that group. */
  readonly groups: ReadonlyMap<string, readonly string[]>;
}

/**
 * Groups the names of one machine, so that one planner sees all of its steps. The two hosts of a `moved` block are
 * grouped too. Equal addresses in different zones are different machines, because private networks may overlap.
 */
export function createAssignmentRules(
  { placements, renames }: Pick<FleetHosts, "placements" | "renames">,
  shardSize: number,
): AssignmentRules {
  const groups = new Map<string, string[]>();
  const join = (first: string, second: string): void => {
    const [larger, smaller] = [groups.get(first) ?? [first], groups.get(second) ?? [second]].sort(
      (a, b) => b.length - a.length,
    ) as [string[], string[]];
    if (first === second || larger === smaller) return;
    for (const host of smaller) larger.push(host);
    for (const host of [larger[0]!, ...smaller]) groups.set(host, larger);
  };
  const machines = new Map<string, string>();
  const zones = new Set<string>();
  for (const [host, { zone, endpoints }] of placements) {
    zones.add(zone);
    for (const endpoint of endpoints) {
      const first = machines.get(`${zone} ${endpoint}`);
      if (first === undefined) machines.set(`${zone} ${endpoint}`, host);
      else join(first, host);
    }
  }
  for (const { from, to } of renames) join(from, to);
  return { placements, shardSize, rootZone: createRootShard(zones).zone, groups };
}

/**
 * Adds the hosts that have no shard yet, and moves no other host. A host joins the shard of its group even if that shard
 * is full. Otherwise it joins the first shard of its zone that has room.
 *
 * @param fillsExisting whether the given shards may receive hosts that have no group member in them
 * @returns `shards` itself if every host already has a shard
 */
export function assignHosts(
  shards: readonly Shard[],
  names: Iterable<string>,
  {
    placements,
    shardSize,
    rootZone,
    groups,
  }: Omit<AssignmentRules, "placements"> & {
    readonly placements: ReadonlyMap<string, { readonly zone: string }>;
  },
  fillsExisting = true,
): readonly Shard[] {
  const result = shards.map(({ id, zone, hosts }) => ({ id, zone, hosts: [...hosts] }));
  const assigned = new Map(result.flatMap((shard) => shard.hosts.map((host) => [host, shard] as const)));
  const missing = new Set([...names].filter((host) => !assigned.has(host)));
  if (missing.size === 0) return shards;
  for (const host of [...missing].sort()) {
    if (assigned.has(host)) continue;
    const group = groups.get(host) ?? [host];
    const zone = [host, ...group].flatMap((one) => placements.get(one)?.zone ?? [])[0] ?? rootZone;
    const joining = group.filter((one) => missing.has(one) && (placements.get(one)?.zone ?? zone) === zone);
    const hasRoom = (one: Shard, index: number) =>
      (fillsExisting || index >= shards.length) &&
      one.zone === zone &&
      one.hosts.length + joining.length <= shardSize;
    const shard = group.map((one) => assigned.get(one)).find((one) => one?.zone === zone) ??
      result.find(hasRoom) ?? { id: getNextShardId(result, zone), zone, hosts: [] };
    if (!result.includes(shard)) result.push(shard);
    for (const one of joining.filter((member) => !assigned.has(member))) {
      shard.hosts.push(one);
      assigned.set(one, shard);
    }
  }
  for (const { hosts } of result) hosts.sort();
  return result;
}

function getNextShardId(shards: readonly Shard[], zone: string): string {
  const numbers = shards
    .filter((one) => one.zone === zone)
    .map(({ id }) => Number(id.slice(zone.length + 1)));
  return `${zone}-${Math.max(0, ...numbers) + 1}`;
}

/** Returns an error, with the command that corrects it, for the hosts that the configuration no longer allows in their shard. */
export function checkAssignment(shards: readonly Shard[], rules: AssignmentRules): readonly Diagnostic[] {
  const assigned = indexByHost(shards);
  const changed = [...rules.placements].filter(
    ([host, { zone }]) => (assigned.get(host)?.zone ?? zone) !== zone,
  );
  if (changed.length > 0)
    return [...Map.groupBy(changed, ([, { zone }]) => zone)].map(([zone, entries]) => {
      const hosts = entries.map(([host]) => host);
      const room = shards.find(
        (one) => one.zone === zone && one.hosts.length + hosts.length <= rules.shardSize,
      );
      const others = hosts.length > 1 ? ` The same applies to ${hosts.length - 1} more.` : "";
      return errorDiagnostic(
        "host-zone-changed",
        "Zone of a host has changed",
        `The host ${hosts[0]} is now in zone "${zone}", but an earlier apply has assigned it to the shard ${assigned.get(hosts[0]!)!.id}.${others} To move it with its instances, run "conn3x shards move ${hosts.join(" ")} ${room?.id ?? newShardKeyword}".`,
        { range: entries[0]![1].ranges.setting(hosts[0]!, "zone") },
      );
    });
  return [...new Set(rules.groups.values())].flatMap((group) => {
    const stored = group.filter((host) => assigned.has(host));
    const anchor = stored.find((host) => rules.placements.has(host));
    const apart = stored.find((host) => anchor !== undefined && assigned.get(host) !== assigned.get(anchor));
    if (anchor === undefined || apart === undefined) return [];
    const { id } = assigned.get(anchor)!;
    return errorDiagnostic(
      "hosts-in-different-shards",
      "Related hosts are in different shards",
      `The hosts ${anchor} and ${apart} have the same address and port, or a moved block connects them. They must be in one shard, but are in ${id} and ${assigned.get(apart)!.id}. Run "conn3x shards move ${apart} ${id}".`,
      { range: rules.placements.get(anchor)!.ranges.setting(anchor, "zone") },
    );
  });
}
