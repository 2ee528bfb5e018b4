/** @module Combines the core and the adapters into the provider that plain OpenTofu and Terraform use. */
import { createProvider, type Provider } from "../src/core/index.ts";
import { createSessionPool } from "../src/host/ssh/index.ts";
import { loadPlugins } from "../src/plugins/load-plugins.ts";
import { isNull } from "../src/values/value.ts";
import { withAdoptionWarnings } from "./adapters/adoption-warnings.ts";
import { createApprovedChangeLookup } from "./adapters/approved-change-lookup.ts";
import { withBootWait } from "./adapters/boot-wait.ts";
import { withBootingHosts } from "./adapters/booting-hosts.ts";
import { withDeferredFacts } from "./adapters/deferred-facts.ts";
import { withEarlierRunWarnings } from "./adapters/earlier-run-warnings.ts";
import { withoutEditedFileSizes } from "./adapters/edited-content.ts";
import { createSettingsCheck } from "./adapters/embedded-only-settings.ts";
import { withEmbeddedRunCheck } from "./adapters/embedded-run-check.ts";
import {
  describeRun,
  detectConfigGeneration,
  detectDestroy,
  detectForcedReplacement,
  detectValidation,
  findAppliedPlanFile,
  isApplyingFile,
} from "./adapters/engine-command.ts";
import { withExcludedHosts } from "./adapters/excluded-hosts.ts";
import { withFinalRunPlans } from "./adapters/final-run-plans.ts";
import { withGroupCheck } from "./adapters/group-check.ts";
import { withLocalFileChecks } from "./adapters/local-file-changes.ts";
import { createNewMaintenanceCheck } from "./adapters/new-maintenance-check.ts";
import { withPlanCheck } from "./adapters/plan-check.ts";
import { withPlanReview } from "./adapters/plan-review.ts";
import { withReplacementPrefetch } from "./adapters/replacement-prefetch.ts";
import { createRolloutCheck } from "./adapters/rollout-check.ts";
import { withRunWarnings } from "./adapters/run-warnings.ts";
import { withSideEffectWarnings } from "./adapters/side-effect-warnings.ts";
import { withUnavailableHostCheck } from "./adapters/unavailable-hosts.ts";

/** The adapters, in the order in which a response from the core passes through them. */
const adapters: readonly ((provider: Provider) => Provider | Promise<Provider>)[] = [
  (provider) => ({
    ...provider,
    planResource: (request) =>
      provider.planResource(
        isNull(request.config) && detectDestroy() ? { ...request, keepsAccess: true } : request,
      ),
  }),
  (provider) => ({
    ...provider,
    planResource: (request) => provider.planResource({ ...request, mayBeForced: detectForcedReplacement() }),
  }),
  // These change values, so they precede the checks of those values.
  withoutEditedFileSizes,
  withDeferredFacts,
  // The review precedes the warnings, so that a run that it refuses is not announced.
  withPlanReview,
  withGroupCheck,
  (provider) => withPlanCheck(provider, isApplyingFile, createSettingsCheck),
  (provider) => withPlanCheck(provider, isApplyingFile, createRolloutCheck),
  (provider) => withPlanCheck(provider, isApplyingFile, createNewMaintenanceCheck),
  withUnavailableHostCheck,
  withBootingHosts,
  withFinalRunPlans,
  withSideEffectWarnings,
  withAdoptionWarnings,
  withEarlierRunWarnings,
  withRunWarnings,
  // This compares the finished response with the saved plan.
  withLocalFileChecks,
  (provider) => withBootWait(provider, isApplyingFile),
  withReplacementPrefetch,
  // The changes that this postpones must reach none of the adapters above.
  withExcludedHosts,
  // This only affects `configure`, so its position does not matter.
  withEmbeddedRunCheck,
];

/** Creates the provider for one connection from an engine. */
export async function openProvider(): Promise<Provider> {
  // OpenTofu and Terraform start providers in the root module's directory, so load plug-ins from there.
  const { problems } = await loadPlugins(process.cwd(), process.env);
  const sessions = createSessionPool();
  let provider = createProvider({
    sessions,
    problems,
    engine: "standalone",
    describeRun,
    listApprovedChanges: createApprovedChangeLookup(findAppliedPlanFile),
  });
  for (const adapt of adapters) provider = await adapt(provider);
  return { ...provider, isValidating: detectValidation, isGeneratingConfig: detectConfigGeneration };
}
