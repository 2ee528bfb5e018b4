/**
 * @module Warns about a new command on a host that an earlier apply has configured (rule C18). The provider cannot refuse
 * the plan, because it only knows the earlier steps and receives neither `-adopt` nor `-replace`.
 */

import {
  type Change,
  describeStoredHost,
  findEarlierApplyEvidence,
  identifyMachine,
  isUnguardedCommand,
  type Provider,
} from "../../src/core/index.ts";
import { warningDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { isNull } from "../../src/values/value.ts";
import { withPlanDiagnostics } from "./plan-diagnostics.ts";

/** Wraps a provider so that its plans warn once for each host on which a command has probably run. */
export function withEarlierRunWarnings(provider: Provider): Provider {
  const newSteps = new Map<string, Pick<Change, "type" | "decision" | "after">[]>();
  /** The machines that are in the state or already have a warning. */
  const settled = new Set<string>();
  const readResource: Provider["readResource"] = (request) => {
    // An object that the refresh does not find is planned like a new one.
    const machine = identifyMachine(request.current);
    if (machine !== undefined) settled.add(machine);
    return provider.readResource(request);
  };
  return withPlanDiagnostics({ ...provider, readResource }, ({ type, prior }, response, isApplying) => {
    const { decision, planned } = response;
    const machine = identifyMachine(isNull(prior) ? planned : prior);
    if (isApplying || machine === undefined) return [];
    if (!isNull(prior)) settled.add(machine);
    if (settled.has(machine)) return [];
    const step = { type, decision, after: planned };
    const earlier = newSteps.getOrInsert(machine, []);
    earlier.push(step);
    if (!isUnguardedCommand(step) || findEarlierApplyEvidence(earlier, false).length === 0) return [];
    settled.add(machine);
    const detail = `This command is not in the state, but the objects of earlier steps are already in place on ${describeStoredHost(planned)}. Applying this plan runs all new commands. If the state is missing, restore it, or run "conn3x apply -adopt -engine=tofu" (or -engine=terraform) to record the commands without running them.`;
    return [warningDiagnostic("command-may-have-run", "Command may already have run", detail)];
  });
}
