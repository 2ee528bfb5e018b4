/**
 * @module States the reboots and handlers of a plan, which OpenTofu and Terraform show only as an update or a replacement.
 * A computed attribute would not do, because the engines hide it from the second reboot on, when its value is unchanged.
 */
import { describeRun, describeStoredHost, type Provider } from "../../src/core/index.ts";
import { type Diagnostic, hasErrors, warningDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { isNull } from "../../src/values/value.ts";
import { withPlanDiagnostics } from "./plan-diagnostics.ts";

/** The number of hosts that get their own warning for one effect. The rest share a summary, which the engines collapse. */
const maxNamedHosts = 3;

type PlannedChange = Parameters<typeof describeRun>[0];

/** Wraps a provider so that its plans warn about each reboot, and about each handler that runs. */
export function withRunWarnings(provider: Provider): Provider {
  const warnAboutRun = createRunWarnings();
  return withPlanDiagnostics(provider, ({ type, prior }, { decision, planned, diagnostics }, isApplying) => {
    if (isApplying || decision.action === "none" || hasErrors(diagnostics)) return [];
    return warnAboutRun({ type, decision, before: prior, after: planned });
  });
}

/** Returns a function that returns the warning for a change, if the change reboots a host or runs a handler. */
export function createRunWarnings(): (change: PlannedChange) => readonly Diagnostic[] {
  const namedHosts = new Map<string, Set<string>>();
  return (change) => {
    const effect = describeRun(change);
    if (effect === undefined) return [];
    const { phrase, condition } = effect;
    const host = describeStoredHost(isNull(change.after) ? change.before : change.after);
    const named = namedHosts.getOrInsert(phrase, new Set());
    if (named.size < maxNamedHosts) named.add(host);
    const target = named.has(host) ? host : "further hosts";
    const text = condition === "" ? `${phrase} ${target}` : `${phrase} ${target}, ${condition}`;
    return [warningDiagnostic("planned-run", `This run ${text}`, describeMoment(change))];
  };
}

function describeMoment({ decision }: PlannedChange): string {
  if (decision.action === "replace")
    return 'The resource runs by being replaced. It counts as "to destroy", but destroying it deletes nothing on the host.';
  if (decision.runEvidence?.isFinal)
    return "The deleted handler runs once more, after the removal of its steps.";
  return "This happens when the change to this resource is applied.";
}
