/**
 * @module Reads the zones of the hosts. They come from the `hosts` arguments as written, because the compiled hosts
 * omit `zone`. This keeps it out of the generated files, the logins and the state.
 */

import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { isHostName, isZoneName } from "../../../host/login/index.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import { memoize } from "../../../values/memoize.ts";
import { isNull, isUnknown, type Value } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../load-configuration.ts";
import { getEarlyScopes } from "../names/early-scopes.ts";
import { oncePerRun } from "../run-cache.ts";
import { readHostGroups } from "./host-groups.ts";
import { findHostRenames, type HostRename } from "./host-renames.ts";
import { createHostRanges, type HostSourceRanges } from "./host-source-ranges.ts";

/** The zone of a host that does not set `zone`. */
export const defaultZone = "default";

/** The properties of a host that decide on its shard. */
export interface HostPlacement {
  readonly zone: string;
  /**
   * The addresses of the host in all circuits, as `ADDRESS:PORT`. Unknown addresses are omitted, and the port is 22 unless
   * the host itself sets one.
   */
  readonly endpoints: readonly string[];
  /** The source ranges of the first circuit that lists this host. */
  readonly ranges: HostSourceRanges;
}

export interface HostPlacements {
  /** The hosts by name. Hosts whose name or zone is unknown are omitted. */
  readonly hosts: ReadonlyMap<string, HostPlacement & { readonly circuit: string }>;
  /** The groups of the hosts in each circuit, as the `Inventory` takes them, but without the cost of normalising the hosts. */
  readonly groups: ReadonlyMap<string, ReadonlyMap<string, readonly string[] | undefined>>;
  readonly renames: readonly HostRename[];
  /** The errors that prevent sharding: sensitive zones, hosts with two zones, and names and zones that depend on resources. */
  readonly problems: readonly Diagnostic[];
  /** The errors for names and zones that are invalid, or that depend on an unset variable or an undecrypted file. */
  readonly unresolved: readonly Diagnostic[];
}

/** Returns the placement of every host, and caches the result. Host validation reports evaluation errors. */
export const getHostPlacements = memoize((loaded: LoadedConfiguration) =>
  oncePerRun(loaded.evalContext.runCache, "host placements", () => placeHosts(loaded)),
);

function placeHosts(loaded: LoadedConfiguration): HostPlacements {
  const { evalContext, circuits, references } = loaded;
  const scopes = getEarlyScopes(evalContext);
  const hosts = new Map<string, HostPlacement & { readonly circuit: string }>();
  const groups = new Map<string, ReadonlyMap<string, readonly string[] | undefined>>();
  const problems: Diagnostic[] = [];
  const unresolved: Diagnostic[] = [];
  const placeCircuitHosts = (
    circuit: string,
    definitions: Iterable<readonly [string, Value]>,
    ranges: HostSourceRanges,
    unknown: Diagnostic[],
  ) => {
    for (const [host, definition] of definitions) {
      const locate = () => ranges.setting(host, "zone");
      const zone = readZone(definition);
      const first = hosts.get(host);
      const endpoints = (first?.endpoints ?? []).concat(readEndpoint(definition));
      if (zone === unknownZone) unknown.push(unknownZoneError(host, locate()));
      else if (zone === undefined) problems.push(unknownZoneError(host, locate()));
      else if (!isHostName(host) || !isZoneName(zone)) unresolved.push(unknownZoneError(host, locate()));
      else if (first === undefined) hosts.set(host, { zone, endpoints, ranges, circuit });
      else if (first.zone === zone) hosts.set(host, { ...first, endpoints });
      else problems.push(zoneConflictError(host, first, zone, locate()));
    }
  };
  for (const [name, { circuit, module }] of circuits) {
    const unknown = references.valuesOf(module, [circuit.hosts]).length > 0 ? problems : unresolved;
    const { value, diagnostics } = evaluate(circuit.hosts, scopes.scope({}, undefined, module));
    if (diagnostics.length === 0 && isUnknown(value)) unknown.push(unknownHostsError(name, circuit.hosts));
    else if (diagnostics.length > 0 || !isEntries(value.data) || value.marks !== undefined)
      unresolved.push(unknownHostsError(name, circuit.hosts));
    if (!isEntries(value.data) || value.marks !== undefined) continue;
    groups.set(
      name,
      new Map([...value.data].map(([host, definition]) => [host, readHostGroups(definition)])),
    );
    const ranges = createHostRanges(circuit.hosts, module.configuration.locals);
    placeCircuitHosts(name, value.data, ranges, unknown);
  }
  const moves = findHostRenames(loaded.configuration, (host) => hosts.get(host)?.zone);
  return { hosts, groups, renames: moves.renames, problems: [...problems, ...moves.problems], unresolved };
}

const unknownZone = Symbol("unknown zone");

/** Returns the zone of a host, or undefined if it is sensitive or ephemeral. It is empty if it is not a string. */
function readZone(definition: Value): string | typeof unknownZone | undefined {
  if (isUnknown(definition)) return definition.type.kind === "string" ? defaultZone : unknownZone;
  const zone = isEntries(definition.data) ? definition.data.get("zone") : undefined;
  if (zone === undefined || isNull(zone)) return defaultZone;
  if (zone.marks !== undefined || definition.marks !== undefined) return undefined;
  if (isUnknown(zone)) return unknownZone;
  return typeof zone.data === "string" ? zone.data : "";
}

function readEndpoint({ data }: Value): readonly string[] {
  const address = isEntries(data) ? data.get("address")?.data : data;
  const port = isEntries(data) ? data.get("port") : undefined;
  if (typeof address !== "string" || (port !== undefined && isUnknown(port))) return [];
  return [`${address.toLowerCase()}:${String(port?.data ?? 22)}`];
}

const unknownHostsError = (circuit: string, range: SourceRange): Diagnostic =>
  errorDiagnostic(
    "fleet-hosts-unknown",
    "Host names are not known before planning",
    `With a fleet block, hosts are assigned to shards before any step is planned. The hosts of circuit ${quoted(circuit)} therefore cannot depend on steps, facts or data sources. Define them with variables, local values or an inventory file.`,
    { range },
  );

const unknownZoneError = (host: string, range: SourceRange): Diagnostic =>
  errorDiagnostic(
    "fleet-hosts-unknown",
    "Zone is not known before planning",
    "With a fleet block, hosts are assigned to shards before any step is planned. A zone therefore cannot be sensitive or depend on steps, facts or data sources. Define it with a literal, a variable or a local value.",
    { range, host },
  );

export const zoneConflictError = (
  host: string,
  first: { readonly zone: string; readonly circuit: string },
  zone: string,
  range: SourceRange,
): Diagnostic =>
  errorDiagnostic(
    "host-zone-conflict",
    "Conflicting zones for a host",
    `This host is in zone ${quoted(zone)} here, but in zone ${quoted(first.zone)} in circuit ${quoted(first.circuit)}. Set the same zone in every circuit that lists the host.`,
    { range, host },
  );
