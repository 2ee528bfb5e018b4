/** @module Keeps a worker from connecting to the hosts of zones that it does not serve. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { getHostPlacements, type HostPlacement } from "../../engine/evaluate/hosts/host-zones.ts";
import type { LoadedConfiguration } from "../../engine/evaluate/load-configuration.ts";
import { listInstanceKeys } from "../../engine/evaluate/resources/instance-expansion.ts";
import { createLoginLookup } from "../../engine/plan/ssh-settings-lookup.ts";
import { expandBeforePlanning } from "../../engine/select/configured-instances.ts";
import { getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { ShardHosts } from "./shard-imports.ts";

/**
 * Returns an error for each host outside the given zones that a shard contains, or that it reaches through `run_on` or a
 * resource without a host. An address that belongs to no host, or that is unknown before planning, has no zone.
 *
 * @param circuits the root module if `loaded` is a procedure, which may not list the hosts that it reaches
 */
export function checkZones(
  loaded: LoadedConfiguration,
  own: ShardHosts,
  zones: readonly string[],
  circuits?: LoadedConfiguration,
): readonly Diagnostic[] {
  const placements = [circuits ?? [], loaded].flat().map((one) => getHostPlacements(one).hosts);
  const outside = new Map<string, HostPlacement>();
  for (const hosts of placements)
    for (const [host, placement] of hosts) if (!zones.includes(placement.zone)) outside.set(host, placement);
  if (outside.size === 0) return [];
  const refuse = (host: string, range = outside.get(host)!.ranges.setting(host, "zone")): Diagnostic =>
    errorDiagnostic(
      "host-outside-zone",
      "Host is outside the worker's zones",
      `${host} is in zone ${quoted(outside.get(host)!.zone)}, but the worker for this shard serves only ${zones.map(quoted).join(", ")}. If that worker can reach the host, start it with another -zone option.`,
      { range },
    );
  const members = own === "root" ? [] : own.filter((host) => outside.has(host)).map((host) => refuse(host));
  const visitors = [...loaded.resources.values()].filter(
    ({ resource: { origin } }) => !origin || origin.runOn,
  );
  if (members.length > 0 || visitors.length === 0) return members;
  const byAddress = listOutsideAddresses(
    placements.flatMap((hosts) => [...hosts]),
    zones,
  );
  const [logins, expansions] = [createLoginLookup(loaded), expandBeforePlanning(loaded)];
  return visitors.flatMap(({ resource }) => {
    const expansion = expansions.get(resource.address);
    const targets = (expansion === undefined ? [] : listInstanceKeys(expansion)).flatMap((key) => {
      const login = logins.forInstance(resource.address, key);
      return (login && byAddress.get(getStringAt(login, at("address"))?.toLowerCase() ?? "")) ?? [];
    });
    return [...new Set(targets)].map((host) => refuse(host, resource.origin?.runOn ?? resource.range));
  });
}

/** Maps addresses to hosts outside the zones. Isolated networks may reuse an address, which then counts as inside. */
function listOutsideAddresses(
  placements: readonly (readonly [string, HostPlacement])[],
  zones: readonly string[],
): ReadonlyMap<string, string> {
  const all = placements.flatMap(([host, { zone, endpoints }]) =>
    endpoints.map((endpoint) => ({
      host,
      isInside: zones.includes(zone),
      address: endpoint.replace(/:\d+$/, ""),
    })),
  );
  const inside = new Set(all.filter(({ isInside }) => isInside).map(({ address }) => address));
  return new Map(
    all.filter(({ address }) => !inside.has(address)).map(({ address, host }) => [address, host]),
  );
}
