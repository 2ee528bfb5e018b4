/** @module Detects a state that has been copied from another shard. An encrypted state does not name its workspace. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { getInstanceSubject } from "../evaluate/resources/instance-identity.ts";
import type { StateFile } from "../state/state.ts";
import { listStateEntries } from "../state/state-entries.ts";
import type { UnfinishedChanges } from "../state/unfinished-changes.ts";
import type { ShardHosts } from "./shard-imports.ts";

export interface ShardAssignment {
  readonly hosts: ShardHosts;
  /** Returns the ID of the shard that stores a host, unless that is this shard. */
  findOtherShard(host: string): string | undefined;
}

/**
 * Returns an error if a state has a step instance of a host that belongs to another shard. The plan would otherwise delete
 * its object, possibly from another zone. Handlers are exempt, because a shared handler is named after its target.
 */
export function checkStoredHosts(
  state: Pick<StateFile, "resources">,
  begun: UnfinishedChanges | undefined,
  { resources }: LoadedConfiguration,
  { hosts, findOtherShard }: ShardAssignment,
): readonly Diagnostic[] {
  for (const { resource, key } of listStateEntries(state, begun)) {
    // A removed resource without a host can have the same form of address as a step.
    if (hosts === "root" && !resources.has(resource)) continue;
    const { address, host, role } = getInstanceSubject(resources.get(resource)?.resource, resource, key);
    const shard = role === "step" && host !== undefined ? findOtherShard(host) : undefined;
    if (shard !== undefined)
      return [
        errorDiagnostic(
          "instance-in-wrong-shard",
          "State belongs to another shard",
          `The state of another shard contains ${address}, although the host ${host} is in the shard ${shard}. A state may have been copied or restored into the wrong workspace. Check who can write to the backend, and restore the states of all shards from one backup.`,
        ),
      ];
  }
  return [];
}
