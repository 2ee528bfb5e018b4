/**
 * @module A provider whose plans report in a warning what else happens on the host: the protocol carries nothing but objects
 * and diagnostics.
 */
import type { Provider } from "../src/core/index.ts";
import { warningDiagnostic } from "../src/diagnostics/diagnostic.ts";

/** More lines than these are counted. */
const maxLines = 40;

export const withSideEffectWarnings = (provider: Provider): Provider => ({
  ...provider,
  async planResource(request) {
    const response = await provider.planResource(request);
    const { besides = [] } = response.decision;
    if (besides.length === 0) return response;
    const shown = besides.slice(0, maxLines).map((line) => `  ${line}`);
    const more = besides.length > maxLines ? [`  (and ${besides.length - maxLines} more)`] : [];
    const text = ["In addition to the planned changes, applying this resource:", ...shown, ...more].join(
      "\n",
    );
    return {
      ...response,
      diagnostics: [
        ...response.diagnostics,
        warningDiagnostic("side-effects", "Change has side effects on the host", text),
      ],
    };
  },
});
