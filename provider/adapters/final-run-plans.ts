/** @module Passes the final runs of deleted handlers from a direct plan to its apply, in the private data of the deletions (rule C22). */
import {
  createFinalRunPlanner,
  decodePrivateField,
  encodePrivateField,
  type Provider,
  RequestTracker,
} from "../../src/core/index.ts";
import { hasErrors } from "../../src/diagnostics/diagnostic.ts";
import { createListedHostCheck } from "../../src/host/login/index.ts";
import { type PlannedFinalRun, withRunEvidence } from "../../src/revision/handlers/run-evidence.ts";
import { getFields } from "../../src/values/nested-values.ts";
import { detectDestroy, isApplyingFile } from "./engine-command.ts";
import { maskDiagnostics } from "./plan-diagnostics.ts";
import { createRunWarnings } from "./run-warnings.ts";

/** Wraps a provider. The plan of a deleted handler waits for a pause in the reads and plans, which may affect its run. */
export function withFinalRunPlans(provider: Provider): Provider {
  const requests = new RequestTracker();
  const warnAboutRun = createRunWarnings();
  let planFinalRuns: ReturnType<typeof createFinalRunPlanner> | undefined;
  let isApplying = false;
  return {
    ...provider,
    configure(config, ...rest) {
      const isHostListed = createListedHostCheck(getFields(config)?.get("circuit_hosts"));
      planFinalRuns = createFinalRunPlanner(() => requests.waitForPause(), isHostListed);
      isApplying = isApplyingFile();
      return provider.configure(config, ...rest);
    },
    readResource(request) {
      isApplying = false;
      return requests.track(provider.readResource(request));
    },
    async planResource(request) {
      const response = await requests.track(provider.planResource(request));
      if (planFinalRuns === undefined || isApplying) return response;
      if (hasErrors(response.diagnostics) || detectDestroy()) return response;
      const { decision, planned: after } = response;
      const change = { ...unnamed, type: request.type, decision, before: request.prior, after };
      const { finalRuns, errors, evidence, lateRuns = [] } = await planFinalRuns(change);
      // The engines do not collapse equal warnings about a resource that has left the configuration.
      const warnings = new Map(lateRuns.flatMap(warnAboutRun).map((one) => [one.summary, one]));
      return {
        ...response,
        decision: evidence ? withRunEvidence(decision, evidence) : decision,
        private: finalRuns.length > 0 ? addFinalRuns(response.private, finalRuns) : response.private,
        diagnostics: [
          ...response.diagnostics,
          ...errors,
          ...maskDiagnostics(provider, [...warnings.values()]),
        ],
      };
    },
    applyResource(request) {
      isApplying = true;
      const { final_runs: encoded, ...others } = decodePrivateField(request.plannedPrivate) ?? {};
      if (typeof encoded !== "string") return provider.applyResource(request);
      // A failed deletion stores its private data, where the next plan must not find these runs.
      const plannedPrivate = encodePrivateField(others);
      return provider.applyResource({ ...request, plannedPrivate, finalRuns: JSON.parse(encoded) });
    },
  };
}

const unnamed = { marks: [], subject: { address: "" }, resource: "" };

const addFinalRuns = (bytes: Uint8Array, finalRuns: readonly PlannedFinalRun[]): Uint8Array =>
  encodePrivateField({ ...decodePrivateField(bytes), final_runs: JSON.stringify(finalRuns) });
