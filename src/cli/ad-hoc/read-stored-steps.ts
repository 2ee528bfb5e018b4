/** @module Reads the state for a command that relates the objects on hosts to their steps. */
import { createProvider } from "../../core/index.ts";
import { createStoredStepLookup, type StoredStepLookup } from "../../engine/index.ts";
import type { CommandContext } from "../command.ts";
import type { StateOption } from "../command-line/shared-options.ts";
import { createStateRequest } from "../engine-requests.ts";
import type { HostRunner } from "./host-runner.ts";
import { type HostSourceOption, hasCommandLineHosts } from "./host-source-options.ts";

/** Hosts from the command line have no state, unless `-state` is set. */
export const isStateless = (context: CommandContext<HostSourceOption | StateOption>): boolean =>
  hasCommandLineHosts(context.options) && createStateRequest(context).statePath === undefined;

/**
 * Returns the functions that list the applied steps.
 * If the state cannot be read, the error is reported and the result is undefined.
 */
export async function readStoredSteps(
  context: CommandContext<HostSourceOption | StateOption>,
  { project, sessions, report }: HostRunner,
): Promise<StoredStepLookup | undefined> {
  if (isStateless(context)) return { findOnHost: () => [], findByType: () => [] };
  const { file, problem } = await context.engine.readState({
    ...createStateRequest(context),
    loadConfiguration: async () => project.configuration,
  });
  if (file === undefined) return void report([problem]);
  return createStoredStepLookup(file, createProvider({ sessions }), report);
}
