/** @module Determines whether an instance has moved to another machine, where it must be created again. */

import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getSshBlock, hasEndpointChanged, mayBeClone } from "../../host/login/index.ts";
import { InstanceFailure } from "../provider-context.ts";
import { belongsToInstance } from "../read/step-facts.ts";
import { isAnotherMachine } from "../stored/machine-id.ts";
import { lastApplied } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import type { DecodedStep } from "./decoded-step.ts";
import type { StartedStep } from "./started-step.ts";

/** Checks whether an existing instance may be on a machine that the refresh did not read. */
export function hasMoved({ context, request, isCreate, data: { readAt } }: DecodedStep): boolean {
  if (isCreate) return false;
  return (
    context.walk.getCorrection(request)?.isMissing === true ||
    hasEndpointChanged(getSshBlock(request.prior), getSshBlock(request.planned), readAt)
  );
}

/**
 * Checks whether an instance that has moved must be created again, because the machine is new or lacks the object.
 * @throws InstanceFailure if the machine is new although the plan relied on `host_id`, so that no handler would run
 */
export function needsRecreation({
  context,
  kind,
  request,
  session,
  data,
  machine,
  found,
}: StartedStep): boolean {
  const hasNewAddress = mayBeClone(getSshBlock(request.prior), getSshBlock(request.planned), data.readAt);
  if (context.walk.getCorrection(request)?.isMissing) return true;
  if (isAnotherMachine(data.machine, machine, hasNewAddress)) {
    if (hasNewAddress) return true;
    // `hasMoved` has found a new endpoint, so only an unchanged `host_id` can have ruled out a clone.
    throw new InstanceFailure(
      errorDiagnostic(
        "host-changed-since-plan",
        "Host has changed since the plan",
        `${session.login.host} has the same host_id as in the last apply, but another /etc/machine-id. If you expected a new machine, change its host_id and apply again.`,
      ),
    );
  }
  const applied = plainObject(lastApplied(request.prior, data));
  if (found.state === "present") return !belongsToInstance(kind, found.facts, applied);
  return found.state === "absent";
}
