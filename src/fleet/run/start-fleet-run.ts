/** @module Starts the runs of a configuration with a `fleet` block. */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Engine } from "../../engine/index.ts";
import { createFailedRun } from "../../engine/sharded-state/index.ts";

const problem = errorDiagnostic("unsupported-feature", "Unsupported run", "Sharded runs are not available.");

export const startFleetRun: Engine["startRun"] = async () => createFailedRun([problem]);

export const detectFleetDrift: Engine["detectDrift"] = async () => ({
  plan: undefined,
  diagnostics: [problem],
});
