/**
 * @module Shows the side effects of a planned change, such as the removal of dependent packages, as a warning. The
 * plugin protocol has no other way to add such information to a plan.
 */
import { describeObject, describeStoredHost, type Provider } from "../../src/core/index.ts";
import { warningDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { isNull } from "../../src/values/value.ts";
import { withPlanDiagnostics } from "./plan-diagnostics.ts";

/** The maximum number of side effects to list in a warning. The rest are summarized as "(and N more)". */
const maxLines = 40;

/** Wraps a provider so that it warns about side effects, including those that only become known during the apply. */
export const withSideEffectWarnings = (provider: Provider): Provider =>
  withPlanDiagnostics(provider, (request, { decision: { besides = [] }, planned }) => {
    if (besides.length === 0) return [];
    const shown = besides.slice(0, maxLines).map((line) => `  ${line}`);
    const more = besides.length > maxLines ? [`  (and ${besides.length - maxLines} more)`] : [];
    // Engines show no address for a resource that has left the configuration.
    const object = describeObject(request.type, isNull(planned) ? request.prior : planned);
    const change = isNull(planned)
      ? `removing ${object} from ${describeStoredHost(request.prior)}`
      : "applying this resource";
    const text = [`In addition to the planned changes, ${change}:`, ...shown, ...more].join("\n");
    return [warningDiagnostic("side-effects", `Change has side effects on the host: ${object}`, text)];
  });
