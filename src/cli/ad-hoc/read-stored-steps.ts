/** @module Reads the state for a command that relates the objects on hosts to their steps. */
import { createProvider } from "../../core/index.ts";
import { createStoredStepLookup } from "../../engine/index.ts";
import type { CommandContext } from "../command.ts";
import type { StateOption } from "../command-line/shared-options.ts";
import { createStateRequest } from "../engine-requests.ts";
import type { HostRunner } from "./host-runner.ts";
import { type HostSourceOption, hasCommandLineHosts } from "./host-source-options.ts";

/**
 * Returns a function that lists the applied steps of a host. Hosts from the command line have none, unless `-state` is set.
 * If the state cannot be read, the error is reported and the result is undefined.
 */
export async function readStoredSteps(
  context: CommandContext<HostSourceOption | StateOption>,
  { project, sessions, report }: HostRunner,
): Promise<ReturnType<typeof createStoredStepLookup> | undefined> {
  const request = createStateRequest(context);
  if (hasCommandLineHosts(context.options) && request.statePath === undefined) return () => [];
  const { file, problem } = await context.engine.readState({
    ...request,
    loadConfiguration: async () => project.configuration,
  });
  if (file === undefined) return void report([problem]);
  return createStoredStepLookup(file, createProvider({ sessions }), report);
}
