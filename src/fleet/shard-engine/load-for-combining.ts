/** @module Loads a configuration for the coordinator of a sharded run, which needs its structure but no instance. */

import type { Provider } from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { DiagnosticCollector } from "../../engine/evaluate/diagnostic-collector.ts";
import { type LoadedConfiguration, loadForEvaluation } from "../../engine/evaluate/load-configuration.ts";
import { createFunctions } from "../../engine/evaluate/names/functions.ts";
import { keepRunOnceHosts } from "../../engine/plan/stored/run-once-hosts.ts";
import type { FleetRunSettings } from "./shard-run-options.ts";

/** Returns the loaded configuration, or the errors that prevent it from being used. Each shard has checked the hosts. */
export function loadForCombining(
  {
    project: { configuration, variables },
    planTime,
    runCache,
    selection,
    runOnceHosts = {},
  }: FleetRunSettings,
  { schema }: Pick<Provider, "schema">,
): { readonly loaded: LoadedConfiguration | undefined; readonly errors: readonly Diagnostic[] } {
  const problems = new DiagnosticCollector();
  const functions = createFunctions(configuration.directory, { planTime });
  const loaded = loadForEvaluation(
    { configuration, schema, variables, functions, planTime, runCache, hasValidHosts: true },
    problems,
  );
  return problems.failed
    ? { loaded: undefined, errors: problems.all }
    : { loaded: keepRunOnceHosts(loaded, runOnceHosts, selection.runOnceOn), errors: [] };
}
