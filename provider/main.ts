/**
 * @module The program `terraform-provider-conn3x`, which OpenTofu and Terraform start.
 */
import type { ApplyPhase } from "../src/core/index.ts";
import { keepHeapSmallWhileWaiting } from "../src/platform/v8/flags.ts";
import { detectApplyPhase, detectValidation } from "./adapters/engine-command.ts";
import { runProviderProcess } from "./server/process.ts";

void runProviderProcess({
  // Load these modules lazily so that the resource types and the SSH client do not delay the plugin handshake.
  openProvider: async () => {
    const [
      { createProvider },
      { createSessionPool },
      { withPlanReview },
      { withSideEffectWarnings },
      { withAdoptionWarnings },
      { withRunWarnings },
      { withDeferredFacts },
      { checkEmbeddedLock, checkJournals, withConfigureDiagnostics },
      { withoutEditedFileSizes },
      { withLocalFileChecks },
      { findAppliedPlanFile },
      { loadPlugins },
    ] = await Promise.all([
      import("../src/core/create-provider.ts"),
      import("../src/host/ssh/session-pool.ts"),
      import("./adapters/plan-review.ts"),
      import("./adapters/side-effect-warnings.ts"),
      import("./adapters/adoption-warnings.ts"),
      import("./adapters/run-warnings.ts"),
      import("./adapters/deferred-facts.ts"),
      import("./adapters/embedded-run-check.ts"),
      import("./adapters/edited-content.ts"),
      import("./adapters/local-file-changes.ts"),
      import("./adapters/saved-plan-changes.ts"),
      import("../src/plugins/load-plugins.ts"),
    ]);
    // This fixes the size of the young generation, so it follows the imports, which let it grow.
    keepHeapSmallWhileWaiting();
    // OpenTofu and Terraform start providers in the root module's directory, so load plug-ins from there.
    const { problems } = await loadPlugins(process.cwd(), process.env);
    let phase: ApplyPhase | undefined;
    const provider = withoutEditedFileSizes(
      createProvider({
        sessions: createSessionPool(),
        problems,
        engine: "standalone",
        getApplyPhase: () => (phase ??= detectApplyPhase()),
      }),
    );
    const checked = withPlanReview(withDeferredFacts(provider));
    const locked = await checkEmbeddedLock(process.env);
    const conflicts = locked.length > 0 ? locked : await checkJournals(process.env);
    const warned = withRunWarnings(withAdoptionWarnings(withSideEffectWarnings(checked)));
    let isValidating: boolean | undefined;
    return {
      ...withConfigureDiagnostics(withLocalFileChecks(warned, findAppliedPlanFile), conflicts),
      isValidating: () => (isValidating ??= detectValidation()),
    };
  },
  // Import the file directly and lazily. A static import would have to go through `src/core/index.ts`, which loads
  // every resource type.
  loadVersion: async () => (await import("../src/core/version.ts")).version,
});
