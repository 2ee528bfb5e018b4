/**
 * @module Shows the side effects of a planned change, such as the removal of dependent packages, as a warning. The
 * plugin protocol has no other way to add such information to a plan.
 */
import { describeObject, describeStoredHost, type Provider } from "../../src/core/index.ts";
import { warningDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { isNull } from "../../src/values/value.ts";

/** The maximum number of side effects to list in a warning. The rest are summarized as "(and N more)". */
const maxLines = 40;

/** Wraps a provider so that its plans warn about side effects on the host, such as packages that are removed. */
export const withSideEffectWarnings = (provider: Provider): Provider => ({
  ...provider,
  async planResource(request) {
    const response = await provider.planResource(request);
    const { besides = [] } = response.decision;
    if (besides.length === 0) return response;
    const shown = besides.slice(0, maxLines).map((line) => `  ${line}`);
    const more = besides.length > maxLines ? [`  (and ${besides.length - maxLines} more)`] : [];
    // Engines show no address for a resource that has left the configuration.
    const change = isNull(response.planned)
      ? `removing ${describeObject(request.type, request.prior)} from ${describeStoredHost(request.prior)}`
      : "applying this resource";
    const text = [`In addition to the planned changes, ${change}:`, ...shown, ...more].join("\n");
    return {
      ...response,
      diagnostics: [
        ...response.diagnostics,
        warningDiagnostic("side-effects", "Change has side effects on the host", text),
      ],
    };
  },
});
