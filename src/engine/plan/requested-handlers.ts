/**
 * @module Decides whether `-replace` runs a handler whose compiled `when` is false. A handler that no step notifies is
 * compiled that way so that it does not run when it is first created. Other skipped instances are not replaced, because
 * their new revision would trigger handlers and maintenance actions.
 */

import type { Resource } from "../../compiler/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { withRunEvidence } from "../../revision/handlers/run-evidence.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { isRequested } from "../../revision/plan-decision.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { getPath, isWhollyKnown, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { displayName } from "../../values/step-name.ts";
import { nullValue, type Value } from "../../values/value.ts";
import type { PlannedChange } from "../plan.ts";

/** Returns a planned handler without the attributes that only the apply determines. */
const withoutGeneratedValues = (planned: Value): Value =>
  ["id", "revision"].reduce(
    (object, name) => setPath(object, at(name), () => nullValue(getPath(object, at(name))!.type)),
    unmarkDeep(planned).value,
  );

/**
 * Adds the evidence for the run of a handler that `-replace` names and that no step notifies. Its settings must be known,
 * because under an external engine the provider can recognise the instance only by its values.
 */
export const withRequestedRun = (decision: Decision, origin: Resource["origin"], planned: Value): Decision =>
  origin?.runsOnRequest && isRequested(decision) && isWhollyKnown(withoutGeneratedValues(planned))
    ? withRunEvidence(decision, { cause: "requested" })
    : decision;

/** Checks whether `-replace` replaces an instance that was skipped and stays skipped. */
export const replacesSkippedInstance = ({ decision, before, after }: PlannedChange): boolean =>
  isRequested(decision) && !decision.runEvidence?.cause && isSkipped(before) && isSkipped(after);

/**
 * Returns a warning for each step or handler that `-replace` names, but that is skipped on its host.
 *
 * @param requested the addresses of `-replace`, if the plan may have ignored some of them
 */
export const checkSkippedReplacements = (
  changes: readonly PlannedChange[],
  requested?: ReadonlySet<string>,
): readonly Diagnostic[] =>
  changes
    .filter(
      ({ address, decision, after }) =>
        (isRequested(decision) || requested?.has(address)) &&
        !decision.runEvidence?.cause &&
        isSkipped(after),
    )
    .map((change) =>
      warningDiagnostic(
        "replacement-skipped",
        "-replace has no effect on a skipped step",
        `${displayName(change)} will not run, because ${change.role === "handler" ? "its own condition is false, or no step that notifies it applies to this host" : "its when condition is false"}.`,
      ),
    );
