/**
 * @module Finds commands that were left running on a host, either by an earlier Conn3x run or after a lost connection.
 */
import type { Script } from "../../shell/script.ts";
import type { CommandResult, RunCommandRequest, RunningCommandOrigin } from "../session.ts";
import {
  createOperationMark,
  listMarks,
  operationKeys,
  parseMarks,
  projectHash,
  type RunningCommandMarker,
} from "./command-marker.ts";

export interface OrphanedCommandTracker {
  /**
   * Returns a unique tag for a command that is about to run, so that its process can be found after a lost connection.
   */
  mark(request: RunCommandRequest): string;
  /**
   * Records that the connection was lost while the command with this tag was running. The command may still be running
   * on the host.
   */
  lost(mark: string): void;
  /**
   * Checks whether a matching command is still running from an earlier run or a lost connection. Returns whether this
   * project or another one started it, or undefined if there is no match.
   */
  findOwner(requests: readonly RunCommandRequest[]): Promise<RunningCommandOrigin | undefined>;
  /** Checks whether {@link findOwner} can use an earlier list of processes instead of querying the host. */
  hasList(): boolean;
}

/**
 * Creates a tracker for commands that were left running on a host. Earlier runs cannot start new commands, so the
 * process list is cached until a connection is lost or a match is found.
 * @param run the ID of the current run
 */
export function createOrphanTracker(
  run: string,
  query: (script: Script) => Promise<CommandResult>,
): OrphanedCommandTracker {
  const lost = new Set<string>();
  let cachedOrphans: Promise<readonly RunningCommandMarker[]> | undefined;

  const listOrphans = (): Promise<readonly RunningCommandMarker[]> => {
    const listing = query(listMarks).then(({ stdout }) =>
      parseMarks(stdout).filter((one) => one.run !== run || lost.has(one.mark)),
    );
    listing.catch(forget);
    cachedOrphans = listing;
    return listing;
  };
  const forget = (): void => {
    cachedOrphans = undefined;
  };

  return {
    mark: (request) => createOperationMark(request, run),
    hasList: () => cachedOrphans !== undefined,
    lost(mark) {
      lost.add(mark);
      forget();
    },
    async findOwner(requests) {
      const wanted = new Set(requests.flatMap((request) => operationKeys(request, run)));
      const found = (await (cachedOrphans ?? listOrphans())).filter(({ keys }) =>
        keys.some((key) => wanted.has(key)),
      );
      if (found.length === 0) return undefined;
      forget();
      return found.some((mark) => projectHash(mark.run) === projectHash(run)) ? "ours" : "others";
    },
  };
}
