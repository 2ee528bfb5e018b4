/** @module Detects a state that has been copied from another shard. An encrypted state does not name its workspace. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { LoadedConfiguration } from "../../engine/evaluate/load-configuration.ts";
import { getInstanceSubject } from "../../engine/evaluate/resources/instance-identity.ts";
import { hasShardedMarker } from "../../engine/state/sharded-marker.ts";
import type { StateFile } from "../../engine/state/state.ts";
import { listStateEntries } from "../../engine/state/state-entries.ts";
import type { UnfinishedChanges } from "../../engine/state/unfinished-changes.ts";
import type { ShardHosts } from "./shard-imports.ts";

export interface ShardAssignment {
  readonly hosts: ShardHosts;
  /** Returns the ID of the shard that stores a host, unless that is this shard. */
  findOtherShard(host: string): string | undefined;
}

/**
 * Returns an error if a state belongs to another shard. The plan would otherwise read and delete its objects, possibly from
 * another zone.
 */
export function checkStoredHosts(
  state: Pick<StateFile, "resources" | "foreign">,
  begun: UnfinishedChanges | undefined,
  { resources }: LoadedConfiguration,
  { hosts, findOtherShard }: ShardAssignment,
): readonly Diagnostic[] {
  const isMarked = hasShardedMarker(state);
  for (const { resource, key } of listStateEntries(state, begun)) {
    // A removed resource without a host can have the same form of address as a step. Only a root state has the marker.
    if (isMarked && !resources.has(resource)) continue;
    const { address, host, role } = getInstanceSubject(resources.get(resource)?.resource, resource, key);
    // Handlers are exempt, because a shared handler is named after its target.
    if (role !== "step" || host === undefined) continue;
    if (hosts === "root" && !isMarked)
      return [
        wrongShardError(
          `The state of the root shard contains ${address}, which belongs to the host ${host}.`,
        ),
      ];
    const shard = findOtherShard(host);
    if (shard !== undefined)
      return [
        wrongShardError(
          `The state of another shard contains ${address}, although the host ${host} is in the shard ${shard}.`,
        ),
      ];
  }
  return [];
}

const wrongShardError = (finding: string): Diagnostic =>
  errorDiagnostic(
    "instance-in-wrong-shard",
    "State belongs to another shard",
    `${finding} A state may have been copied or restored into the wrong workspace. Check who can write to the backend, and restore the states of all shards from one backup.`,
  );
