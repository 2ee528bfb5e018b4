/** @module Reads the object of one change again, and compares it with the plan (rule P5). */

import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { getSshBlock } from "../../host/login/index.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import { findChangesSincePlan, isUnplannedObject } from "../../revision/changes-since-plan.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { isNull } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { withoutDigest } from "../objects/without-digest.ts";
import type { StepScope } from "../ownership/step-scope.ts";
import { findExistingObject } from "../plan/plan-check.ts";
import type { ApplyRequest } from "../provider.ts";
import { readResource } from "../read/read-resource.ts";
import { isAnotherMachine } from "../stored/machine-id.ts";
import type { PlanFinding } from "../stored/planned-private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { hostChangedError, type PreflightOutcome, unplannedObjectError } from "./host-changed-error.ts";

export type ComparedChange = Pick<
  ApplyRequest,
  "type" | "prior" | "planned" | "config" | "plannedPrivate" | "login"
>;

export interface Comparison {
  /** Whether the object is known to be as the plan found it. */
  readonly isUnchanged: boolean;
  /** Whether another machine now has the host's address. */
  readonly isRebuilt?: boolean;
  /** Set if the change would destroy something that the plan did not show. */
  readonly createError?: ((outcome: PreflightOutcome) => Diagnostic) | undefined;
}

/** Compares the stored object of an update or a deletion. An object that already has its planned values passes. */
export async function compareStoredObject(
  { context, kind }: StepScope,
  { prior, planned, plannedPrivate, login: removalLogin }: ComparedChange,
): Promise<Comparison> {
  const login = isNull(planned) ? removalLogin : getSshBlock(planned);
  const hasKnownLogin = login !== undefined && !isNull(login) && isWhollyKnown(login);
  const { state, diagnostics, unread, rebuilt } = await readResource(
    context,
    { type: kind.type, current: prior, private: plannedPrivate, ...(hasKnownLogin && { login }) },
    "again",
  );
  // A read error is reported later, by the apply itself.
  if (unread || hasErrors(diagnostics)) return { isUnchanged: false };
  if (valuesEqual(state, prior)) return { isUnchanged: true };
  const differing = findChangesSincePlan(kind.schema, {
    prior: getFields(prior)!,
    planned: getFields(planned),
    now: getFields(state),
  });
  const id = withoutDigest(String(formatId(kind, plainObject(prior))));
  return {
    isUnchanged: false,
    isRebuilt: rebuilt === true,
    createError: differing && ((outcome) => hostChangedError(id, differing, outcome)),
  };
}

/**
 * Compares the place of a new object. An object that has appeared there passes if it needs no change.
 * @param findings the findings of the approved changes that have this object
 */
export async function compareNewObject(
  { context, kind, session }: StepScope,
  change: ComparedChange,
  findings: readonly PlanFinding[],
): Promise<Comparison> {
  const [now, machine] = await Promise.all([
    findExistingObject(context, kind, change),
    context.machines.getId(session),
  ]);
  // The plan has read the previous machine, which another resource of this apply may have replaced.
  const isRebuilt = findings.some(({ machine: id }) => id && isAnotherMachine({ id }, machine, false));
  if (isRebuilt) return { isUnchanged: false, isRebuilt };
  if (findings.some((finding) => !isUnplannedObject(finding, now))) return { isUnchanged: true };
  const step = `The ${kind.name} step for ${withoutDigest(String(plainObject(change.planned).id))}`;
  return { isUnchanged: false, createError: (outcome) => unplannedObjectError(step, outcome) };
}
