/** @module Detects a state that has been copied from another shard. An encrypted state does not name its workspace. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { getInstanceSubject } from "../evaluate/resources/instance-identity.ts";
import type { StateFile } from "../state/state.ts";
import { listStateEntries } from "../state/state-entries.ts";
import type { UnfinishedChanges } from "../state/unfinished-changes.ts";

/**
 * Returns an error if a state has a step instance of a host that belongs to another shard. The plan would otherwise delete
 * its object, possibly from another zone. Handlers are exempt, because a shared handler is named after its target.
 *
 * @param findOtherShard returns the ID of a host's shard, unless that is the shard of the state
 */
export function checkStoredHosts(
  state: Pick<StateFile, "resources">,
  begun: UnfinishedChanges | undefined,
  { resources }: LoadedConfiguration,
  findOtherShard: (host: string) => string | undefined,
): readonly Diagnostic[] {
  for (const { resource, key } of listStateEntries(state, begun)) {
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
