/**
 * @module The program `terraform-provider-conn3x`, which OpenTofu and Terraform start.
 */
import { keepHeapSmallWhileWaiting } from "../src/platform/v8/flags.ts";
import { runProviderProcess } from "./process.ts";

void runProviderProcess({
  // These modules load lazily so that the resource kinds and the SSH client do not delay the handshake.
  openProvider: async () => {
    const [
      { createProvider },
      { createSessionPool },
      { withConflictChecksPerWalk },
      { withSideEffectWarnings },
      { withAdoptionWarnings },
      { guardRemovals },
      { withDeferredFacts },
      { loadPlugins },
    ] = await Promise.all([
      import("../src/core/create-provider.ts"),
      import("../src/host/ssh/session-pool.ts"),
      import("./conflict-checks.ts"),
      import("./side-effect-warnings.ts"),
      import("./adoption-warnings.ts"),
      import("./data-loss-guard.ts"),
      import("./deferred-facts.ts"),
      import("../src/plugins/load-plugins.ts"),
    ]);
    // This call changes V8 flags, which invalidates the code cache of Node's built-in modules. It is made this late
    // because most of those modules are loaded by now.
    keepHeapSmallWhileWaiting();
    // An engine starts its providers in the directory of the root module.
    const { problems } = await loadPlugins(process.cwd(), process.env);
    const provider = createProvider({ sessions: createSessionPool(), problems });
    const checked = guardRemovals(withConflictChecksPerWalk(withDeferredFacts(provider)));
    return withAdoptionWarnings(withSideEffectWarnings(checked));
  },
  // Import the file directly and lazily. A static import would have to go through `src/core/index.ts`, which loads
  // every resource type.
  loadVersion: async () => (await import("../src/core/version.ts")).version,
});
