/**
 * @module Detects a machine that appears in a `hosts` list under several names, which would make every step and handler
 * run on it more than once.
 */

import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { formatEndpoint, getDeclaredRoute, getEndpoint } from "../../../host/login/index.ts";
import { getFields } from "../../../values/nested-values.ts";
import type { Value } from "../../../values/value.ts";
import type { PlannedInstance } from "../planned-instance.ts";

/**
 * Returns a warning for each SSH address that appears in one `hosts` list under several names. Steps that are delegated
 * with `run_on` are ignored.
 */
export function findDuplicateHosts(instances: readonly PlannedInstance[]): readonly Diagnostic[] {
  const endpoints = new Map<
    string,
    { readonly endpoint: string; readonly circuit: string; readonly names: Set<string> }
  >();
  /** The instance that each `ssh` block was last seen with. The steps on a host share one block. */
  const seen = new Map<Value | undefined, PlannedInstance["subject"]>();
  for (const { planned, subject, loaded } of instances) {
    if (loaded?.resource.origin?.runOn !== undefined) continue;
    const { circuit, host } = subject;
    const ssh = getFields(planned)?.get("ssh");
    const last = seen.get(ssh);
    if (last?.circuit === circuit && last?.host === host) continue;
    seen.set(ssh, subject);
    const endpoint = getEndpoint(ssh);
    if (circuit === undefined || host === undefined || endpoint === undefined) continue;
    const key = JSON.stringify([circuit, getDeclaredRoute(ssh)]);
    const found = endpoints.getOrInsertComputed(key, () => ({
      endpoint: endpoint,
      circuit,
      names: new Set(),
    }));
    found.names.add(host);
  }
  return [...endpoints.values()].filter(({ names }) => names.size > 1).map(duplicateHostWarning);
}

function duplicateHostWarning({
  endpoint,
  circuit,
  names,
}: {
  endpoint: string;
  circuit: string;
  names: ReadonlySet<string>;
}): Diagnostic {
  const [host] = names;
  return warningDiagnostic(
    "duplicate-machine",
    "Two hosts are the same machine",
    `The hosts ${[...names].join(" and ")} in circuit ${circuit} have the same address, ${formatEndpoint(endpoint)}. Every step and handler will run on that machine once per host name. List the machine under only one name.`,
    { host: host! },
  );
}
