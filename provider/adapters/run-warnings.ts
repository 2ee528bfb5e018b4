/**
 * @module States the reboots and handlers of a plan, which OpenTofu and Terraform show only as an update or a replacement.
 * A computed attribute would not do, because the engines hide it from the second reboot on, when its value is unchanged.
 */
import { describeRun, describeStoredHost, type Provider } from "../../src/core/index.ts";
import { hasErrors, warningDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { isNull } from "../../src/values/value.ts";
import { withPlanDiagnostics } from "./plan-diagnostics.ts";

/** The number of hosts that get their own warning for one effect. The rest share a summary, which the engines collapse. */
const maxNamedHosts = 3;

/** Wraps a provider so that its plans warn about each reboot, and about each handler that runs. */
export function withRunWarnings(provider: Provider): Provider {
  const namedHosts = new Map<string, Set<string>>();
  return withPlanDiagnostics(provider, (request, { decision, planned, diagnostics }, isApplying) => {
    if (isApplying || decision.action === "none" || hasErrors(diagnostics)) return [];
    const effect = describeRun({ type: request.type, decision, before: request.prior, after: planned });
    if (effect === undefined) return [];
    const { phrase, condition } = effect;
    const host = describeStoredHost(isNull(planned) ? request.prior : planned);
    const named = namedHosts.get(phrase) ?? new Set();
    if (named.size < maxNamedHosts) namedHosts.set(phrase, named.add(host));
    const target = named.has(host) ? host : "further hosts";
    const text = condition === "" ? `${phrase} ${target}` : `${phrase} ${target}, ${condition}`;
    const detail =
      decision.action === "replace"
        ? 'The resource runs by being replaced. It counts as "to destroy", but destroying it deletes nothing on the host.'
        : "This happens when the change to this resource is applied.";
    return [warningDiagnostic("planned-run", `This run ${text}`, detail)];
  });
}
