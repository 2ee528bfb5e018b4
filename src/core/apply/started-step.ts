/** @module Reads the state of a host before a step changes it. */

import { getRoute } from "../../host/login/index.ts";
import type { Key } from "../../model/key.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { plansAdoption } from "../adoption/verify-adopted-object.ts";
import { prefetchRunningCommands } from "../operations/still-running-commands.ts";
import { predictDirectories } from "../ownership/missing-directories.ts";
import type { MachineId } from "../stored/machine-id.ts";
import { readBeforeApply } from "./converge.ts";
import type { DecodedStep } from "./decoded-step.ts";

/** A step whose host has been read, and whose operations have not run yet. */
export interface StartedStep extends DecodedStep {
  readonly found: ReadResult<unknown>;
  readonly machine: MachineId | undefined;
  /** The host's change counter before the read. */
  readonly changeCount: number;
  /** The missing directories, which crash recovery needs if the run is killed during a create. */
  readonly directories: readonly Key[] | undefined;
  /** Whether the host's address now points to a different machine, so that the object must be created from scratch. */
  readonly recreate: boolean;
}

/**
 * Reads a step's object before the apply. For a create that is journaled or recorded on the host, it also finds the missing directories.
 * @throws HostError if the host cannot be queried
 */
export async function startStep(step: DecodedStep): Promise<StartedStep> {
  const { context, session, request } = step;
  const changeCount = context.writes.changeCount(getRoute(session));
  const reading = readBeforeApply(step);
  prefetchRunningCommands(session, step.kind);
  const mayCreateDirectories =
    step.isCreate && !plansAdoption(request.decision) && session.createdDirectories !== undefined;
  const isRecorded = request.onBegin !== undefined || context.engine !== "embedded";
  const [found, directories, machine] = await Promise.all([
    reading,
    mayCreateDirectories && isRecorded ? predictDirectories(step, reading) : undefined,
    context.machines.getId(session),
  ]);
  return { ...step, found, machine, changeCount, directories, recreate: false };
}

export const isStarted = (step: DecodedStep): step is StartedStep => "found" in step;
