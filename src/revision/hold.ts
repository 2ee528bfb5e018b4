/**
 * @module Decides what a hold does (rule D1). A step with the drift mode `warn` or `disabled` is planned as if its
 * object were still as the last apply left it. Unless that plan changes the host, the step performs no operation.
 */

import { type Diagnostic, hasErrors, warningDiagnostic } from "../diagnostics/diagnostic.ts";
import { getFields, isWhollyKnown } from "../values/nested-values.ts";
import { at } from "../values/path.ts";
import { attributeEntries, type BlockSchema, isConfigurable } from "../values/schema/schema.ts";
import { isNull, isUnknown, nullValue, objectValue, unknownValue, type Value } from "../values/value.ts";
import { valuesEqual } from "../values/value-equality.ts";
import {
  decide,
  type InstancePlanInput,
  type PlannableResourceType,
  type PlannedValuesAndAction,
} from "./decide-instance-action.ts";
import { driftWarning, getDriftMode } from "./drift-policy.ts";
import { getRootName } from "./edits-and-drift.ts";
import { isSkippedByCondition, wasSkipped } from "./skipped-instances.ts";

/**
 * The drift of a held step that its stored object does not show, so that OpenTofu can plan no change. Either the object is
 * missing from the host, or some settings have other values there (see {@link hideDrift}).
 */
export type HiddenDrift = "missing" | ReadonlyMap<string, Value>;

export type HeldPlanInput = InstancePlanInput & { readonly hiddenDrift?: HiddenDrift | undefined };

/** Like {@link decide}, but respects holds. A missing object that is needed again is planned as a replacement. */
export function decideWithHold(kind: PlannableResourceType, input: HeldPlanInput): PlannedValuesAndAction {
  const { config, prior, lastApplied, hiddenDrift } = input;
  const isMissing = hiddenDrift === "missing";
  const { schema, role } = kind;
  const hasObject = role === "step" && !isNull(prior) && !wasSkipped(getFields(prior));
  if (!hasObject || isSkippedByCondition(getFields(config)!) === true) return decide(kind, input);
  const mode = getDriftMode(config);
  // An external engine has not read a step whose `disabled` mode ends, so only the next plan can repair it.
  const isHeld = mode !== "enabled" || (getDriftMode(prior) === "disabled" && !hasDrift(input));
  const { exact: _, ...inexact } = input;
  const edited = isHeld
    ? decide(kind, { ...(hasDrift(input) ? inexact : input), prior: lastApplied })
    : undefined;
  const planRepair = () => decide(kind, { ...input, prior: revealDrift(prior, hiddenDrift) });
  if (edited !== undefined && onlyChangesState(input, edited)) {
    const isReported = mode === "warn" && hasDrift(input);
    const warnings = !isReported
      ? []
      : isMissing
        ? [missingWarning]
        : describeHeldDrift(schema, planRepair());
    return keepDrift(schema, input, edited, warnings);
  }
  if (isMissing) {
    const { planned, decision, diagnostics } = decide(kind, { ...input, prior: nullValue(prior.type) });
    return {
      planned,
      decision: {
        ...decision,
        action: "replace",
        reasons: [{ kind: "gone" }],
        requiresReplace: [at("revision")],
        keeps: "no_object",
      },
      diagnostics: isHeld ? [...diagnostics, { ...overwriteWarning, attribute: at("drift") }] : diagnostics,
    };
  }
  const outcome = planRepair();
  if (outcome.decision.action === "none") return { ...outcome, planned: prior };
  return isHeld && !isWhollyKnown(config) ? withUnknownRepairs(schema, input, outcome) : outcome;
}

const hasDrift = ({ prior, lastApplied, hiddenDrift }: HeldPlanInput): boolean =>
  hiddenDrift === "missing" || prior !== lastApplied;

const getRevision = (object: Value): Value => getFields(object)!.get("revision")!;

/** Checks whether a plan can be applied without its host. New secrets and unknown results need a read. */
const onlyChangesState = (
  { config, elsewhere, writeOnlyEdits = [] }: InstancePlanInput,
  { planned, diagnostics }: PlannedValuesAndAction,
): boolean =>
  !elsewhere &&
  writeOnlyEdits.length === 0 &&
  !hasErrors(diagnostics) &&
  !isUnknown(getRevision(planned)) &&
  (isWhollyKnown(planned) || !isWhollyKnown(config));

/** Returns the plan that stores the edits and leaves every other attribute as the refresh found it. */
function keepDrift(
  schema: BlockSchema,
  { prior, lastApplied }: InstancePlanInput,
  { planned, decision, diagnostics }: PlannedValuesAndAction,
  warnings: readonly Diagnostic[],
): PlannedValuesAndAction {
  const reported = [...diagnostics, ...warnings];
  if (decision.action === "none") return { planned: prior, decision, diagnostics: reported };
  const [applied, kept] = [lastApplied, hideDrift(schema, lastApplied, prior).state].map(getFields);
  const fields = [...getFields(planned)!].map(
    ([name, value]) => [name, valuesEqual(value, applied!.get(name)!) ? kept!.get(name)! : value] as const,
  );
  return {
    planned: { type: planned.type, data: new Map(fields) },
    decision: { ...decision, isHeld: true },
    diagnostics: reported,
  };
}

/** Returns the warnings about the drift that a plan without the hold would revert. */
function describeHeldDrift(
  schema: BlockSchema,
  { decision, diagnostics }: PlannedValuesAndAction,
): readonly Diagnostic[] {
  const warnings = diagnostics.filter(({ severity }) => severity === "warning");
  if (warnings.some(({ code }) => code === "setting-changed-on-host")) return warnings;
  const paths =
    decision.action === "replace"
      ? decision.requiresReplace
      : (decision.reasons.find(({ kind }) => kind === "drift")?.paths ?? []);
  const toWarning = (name: string) =>
    isConfigurable(schema.attributes[name]!)
      ? driftWarning(schema, name)
      : { ...changedWarning, attribute: at(name) };
  return [...warnings, ...[...new Set(paths.map(getRootName))].map(toWarning)];
}

/** Leaves the drifted results open, because the unknown settings may turn out to be unchanged (rule A2). */
function withUnknownRepairs(
  schema: BlockSchema,
  { config }: InstancePlanInput,
  outcome: PlannedValuesAndAction,
): PlannedValuesAndAction {
  const fields = new Map(getFields(outcome.planned)!);
  for (const name of outcome.decision.drift.map(({ path }) => getRootName(path))) {
    const { computed, type } = schema.attributes[name]!;
    if (computed && isNull(getFields(config)!.get(name)!)) fields.set(name, unknownValue(type));
  }
  return { ...outcome, planned: { type: outcome.planned.type, data: fields } };
}

/**
 * Splits an observed object into the object to store and the values to keep in the private data. The plugin protocol
 * lets a plan keep the stored value of a setting only if neither that value nor the configured one is null.
 */
export function hideDrift(schema: BlockSchema, lastApplied: Value, observed: Value) {
  const [applied, found] = [getFields(lastApplied)!, getFields(observed)!];
  const names = attributeEntries(schema).flatMap(([name, attribute]) => {
    const [wasNull, isNullNow] = [isNull(applied.get(name)!), isNull(found.get(name)!)];
    return isConfigurable(attribute) && wasNull !== isNullNow && (isNullNow || !attribute.computed)
      ? name
      : [];
  });
  const pick = (fields: typeof found) => new Map(names.map((name) => [name, fields.get(name)!]));
  return { state: revealDrift(observed, pick(applied)), hidden: pick(found) };
}

/** Returns a stored object with the values that {@link hideDrift} has taken out of it. */
export const revealDrift = (stored: Value, drift: HiddenDrift | undefined): Value =>
  drift !== "missing" && drift?.size ? objectValue(new Map([...getFields(stored)!, ...drift])) : stored;

const changedWarning = warningDiagnostic(
  "setting-changed-on-host",
  "Object changed outside Conn3x",
  'The object of this step is not as the last apply left it. Conn3x does not repair it because the drift mode is "warn". To see the difference, run "conn3x drift". To repair the object, remove mode = "warn".',
);

const missingWarning = warningDiagnostic(
  "object-missing-on-host",
  "Object deleted outside Conn3x",
  'The object of this step is no longer on the host. Conn3x does not create it again because the drift mode is "warn". To accept the deletion, remove the step. To create the object, remove mode = "warn".',
  { attribute: at("drift") },
);

/** The warning for a held step whose plan reverts drift. It needs a location, or it is merged with those of other steps. */
export const overwriteWarning: Diagnostic = warningDiagnostic(
  "held-change-overwritten",
  "Change on the host will be overwritten",
  'The drift mode "warn" has kept a change that was made on the host, but the step was edited or has unfinished work, so this plan overwrites the change. To keep it, add it to the configuration, or exclude the host with -limit.',
);
