/** @module Evaluates the hosts of a configuration for their assignment to shards, without reading a state or a host. */
import { createProvider, providerSchema } from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import type { Project } from "../../engine/engine.ts";
import { DiagnosticCollector } from "../../engine/evaluate/diagnostic-collector.ts";
import { isHostSelected } from "../../engine/evaluate/hosts/host-pattern.ts";
import type { HostRename } from "../../engine/evaluate/hosts/host-renames.ts";
import {
  getHostPlacements,
  type HostPlacement,
  zoneConflictError,
} from "../../engine/evaluate/hosts/host-zones.ts";
import { Inventory } from "../../engine/evaluate/hosts/inventory.ts";
import { type LoadedConfiguration, loadForEvaluation } from "../../engine/evaluate/load-configuration.ts";
import { createFunctions } from "../../engine/evaluate/names/functions.ts";
import { getInstanceSubject } from "../../engine/evaluate/resources/instance-identity.ts";
import { validateConfiguration } from "../../engine/inspect/validate.ts";
import { checkLimitPatterns } from "../../engine/select/unmatched-filters.ts";
import { isHostName } from "../../host/login/index.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import type { InstanceKey } from "../../values/address.ts";
import { isUnknown } from "../../values/value.ts";

/** The hosts of a configuration with a `fleet` block. */
export interface FleetHosts {
  readonly loaded: LoadedConfiguration;
  /** The hosts of all circuits, by name. */
  readonly placements: ReadonlyMap<string, HostPlacement>;
  readonly renames: readonly HostRename[];
  /** The hosts of the procedure, if the configuration is that of one. The other placements are targets of `run_on`. */
  readonly procedureHosts: ReadonlySet<string> | undefined;
  /** Returns the host whose shard stores an instance, or undefined if the instance belongs in the root shard. */
  findOwner(resource: string, key: InstanceKey): string | undefined;
  /** Returns the names that the `-limit` patterns select, and the errors for patterns that match none of them. */
  applyLimit(
    patterns: readonly string[],
    names: readonly string[],
  ): { readonly selected: readonly string[]; readonly problems: readonly Diagnostic[] };
}

type FleetHostsResult =
  | { readonly hosts: FleetHosts; readonly problems?: undefined }
  | { readonly hosts?: undefined; readonly problems: readonly Diagnostic[] };

type HostInputs = Pick<Project, "configuration" | "variables" | "root">;

/**
 * Evaluates the names, zones and addresses of all hosts. Files are decrypted only if a name or a zone needs them, or
 * to report an error, because a client may not have the keys.
 *
 * @param needsGroups whether the groups of the hosts must be known too
 */
export function loadFleetHosts(project: HostInputs, needsGroups = false): FleetHostsResult {
  const conflicts = checkProcedureZones(project);
  if (conflicts.length > 0) return { problems: conflicts };
  const quick = load(project, false);
  if (isUsable(quick, needsGroups)) return describeHosts(quick.loaded);
  const { loaded, problems } = load(project, true);
  if (problems.failed) return { problems: problems.all };
  const { unresolved } = getHostPlacements(loaded);
  if (unresolved.length === 0) return describeHosts(loaded);
  // An error in a local value makes the hosts unknown. Only a full validation reports that error.
  const provider = createProvider({ sessions: createSessionPool() });
  const found = validateConfiguration({ ...project, provider, decrypts: true });
  return { problems: hasErrors(found) ? found : unresolved };
}

/** Returns an error for each host that a procedure places in another zone than a circuit, because a host has one shard. */
export function checkProcedureZones(project: HostInputs): readonly Diagnostic[] {
  if (project.root === undefined) return [];
  const [own, others] = [project, project.root].map(
    (one) => getHostPlacements(load(one, false).loaded).hosts,
  );
  return [...own!].flatMap(([host, { zone, ranges }]) => {
    const other = others!.get(host);
    return other === undefined || other.zone === zone
      ? []
      : zoneConflictError(host, other, zone, ranges.setting(host, "zone"));
  });
}

/** @param isComplete whether to decrypt files, require all variables and validate every host */
function load({ configuration, variables }: HostInputs, isComplete: boolean) {
  const problems = new DiagnosticCollector();
  const planTime = new Date();
  const functions = createFunctions(configuration.directory, { planTime }, isComplete);
  const unset = isComplete ? "error" : "unknown";
  const options = { configuration, schema: providerSchema, variables, functions, planTime, unset } as const;
  return { loaded: loadForEvaluation(options, problems), problems };
}

function isUsable({ loaded, problems }: ReturnType<typeof load>, needsGroups: boolean): boolean {
  if (problems.failed || [...loaded.evalContext.variables.values()].some(isUnknown)) return false;
  const { unresolved, groups } = getHostPlacements(loaded);
  const hasUnknownGroups = () =>
    [...groups.values()].some((hosts) => [...hosts.values()].includes(undefined));
  return unresolved.length === 0 && !(needsGroups && hasUnknownGroups());
}

function describeHosts(loaded: LoadedConfiguration): FleetHostsResult {
  const { hosts: placements, groups, renames, problems } = getHostPlacements(loaded);
  if (problems.length > 0) return { problems };
  const { procedure } = loaded.configuration;
  const hosts: FleetHosts = {
    loaded,
    procedureHosts: procedure === undefined ? undefined : new Set(groups.get(procedure)?.keys()),
    placements,
    renames,
    findOwner(resource, key) {
      const { host, isShared } = getInstanceSubject(loaded.resources.get(resource)?.resource, resource, key);
      return host === undefined || isShared || !isHostName(host) ? undefined : host;
    },
    applyLimit(patterns, names) {
      if (patterns.length === 0) return { selected: names, problems: [] };
      const inventory = new Inventory(groups);
      return {
        selected: names.filter((name) => isHostSelected(patterns, name, inventory.groupsOf(name))),
        problems: checkLimitPatterns(patterns, names, inventory),
      };
    },
  };
  return { hosts };
}
