/**
 * @module Finds commands on a host that nobody waits for any more: those of earlier runs, and those of this run whose
 * connection was lost.
 */
import type { Script } from "../../shell/script.ts";
import type { CommandOwner, CommandResult, RunRequest } from "../session.ts";
import {
  createOperationMark,
  listMarks,
  operationKeys,
  parseMarks,
  projectHash,
  type RunningMark,
} from "./operation-mark.ts";

export interface OrphanTracker {
  /** A mark for a command that is about to run. */
  mark(request: RunRequest): string;
  /** The connection to that command was lost: it may still run. */
  lost(mark: string): void;
  /** Whether one of the requests runs for nobody here, and who began it. */
  findOwner(requests: readonly RunRequest[]): Promise<CommandOwner | undefined>;
}

/**
 * What earlier runs left cannot become more: the host is asked once, and again only after something was lost or found.
 *
 * @param run which marks are of this run
 */
export function createOrphanTracker(
  run: string,
  query: (script: Script) => Promise<CommandResult>,
): OrphanTracker {
  const lost = new Set<string>();
  let cachedOrphans: Promise<readonly RunningMark[]> | undefined;

  const listOrphans = (): Promise<readonly RunningMark[]> => {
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
