/** @module Plans an instance again during the apply, once all values that it refers to are known (rules A1 to A3). */

import { findSharedRun, isLiveReadType, type PlanResponse, type Provider } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { findContradiction } from "../../revision/plan-consistency.ts";
import type { PropertyChange } from "../../revision/plan-decision.ts";
import { isSkipped, isSkippedByCondition } from "../../revision/skipped-instances.ts";
import type { ValuePathWithMarks } from "../../values/marks.ts";
import { getFields, getPath, isWhollyKnown } from "../../values/nested-values.ts";
import { formatPath } from "../../values/path.ts";
import { findSensitivePaths } from "../../values/schema/sensitive-paths.ts";
import { displayName } from "../../values/step-name.ts";
import { nullValue, objectValue, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import type { InstanceBindings } from "../evaluate/names/instance-bindings.ts";
import type { ScopeFactory } from "../evaluate/names/scope-factory.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import { type EvaluatedInstanceConfig, evaluateInstanceConfig } from "../plan/instance-config.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { isInSharedRun } from "../plan/shared-runs.ts";

export interface ApplyTimePlan extends Pick<PlannedInstance, "marks" | "planned" | "plannedPrivate"> {
  /** The configuration of the resource instance, with all values known and sensitivity marks removed. */
  readonly config: Value;
  /** The attribute changes with their final values. Changes that were unknown during planning are always included. */
  readonly edits: readonly PropertyChange[];
  /** Whether a planned update turned out to change nothing. */
  readonly isNoOp: boolean;
}

export type ApplyTimePlanResult =
  | { readonly kind: "plan"; readonly plan: ApplyTimePlan; readonly diagnostics: readonly Diagnostic[] }
  | { readonly kind: "failed"; readonly diagnostics: readonly Diagnostic[] };

/**
 * Re-plans a resource instance at apply time, and checks that the result is consistent with the original plan.
 *
 * @param self the current `each` and `count` values, which may have been unknown during planning
 * @param isOutdated whether to plan again even if the configuration was fully known
 */
export async function computeFinalPlan(
  instance: PlannedInstance,
  self: InstanceBindings,
  scopes: ScopeFactory,
  provider: Provider,
  isOutdated = false,
): Promise<ApplyTimePlanResult> {
  const { decision } = instance;
  const plan = reuseOriginalPlan(instance);
  if (!isOutdated && isWhollyKnown(plan.config)) return { kind: "plan", plan, diagnostics: [] };
  const known = evaluateFinalConfig(instance, self, scopes, provider);
  if (known.kind === "failed") return known;
  const response = await planAgain(instance, known, provider);
  const redacted = withoutSecrets(response.diagnostics, known.config, known.marks);
  const diagnostics = [...known.diagnostics, ...redacted];
  const isNoOp = decision.action === "update" && valuesEqual(response.planned, instance.existing!.object);
  const problem = hasErrors(redacted) ? [] : checkPlanConsistency(instance, response, isNoOp);
  if (hasErrors(redacted) || problem.length > 0)
    return { kind: "failed", diagnostics: [...diagnostics, ...problem] };
  return {
    kind: "plan",
    diagnostics,
    plan: {
      config: known.config,
      planned: response.planned,
      plannedPrivate: response.private,
      marks: [...known.marks, ...findSensitivePaths(instance.type, response.planned)],
      edits: [...response.decision.edits, ...findOmittedEdits(decision.edits, response)],
      isNoOp,
    },
  };
}

/**
 * Reuses the original plan at apply time. Re-planning is unnecessary if the instance's configuration was fully known
 * during planning.
 */
export function reuseOriginalPlan({
  config,
  planned,
  plannedPrivate,
  marks,
  decision,
}: PlannedInstance): ApplyTimePlan {
  return {
    config,
    planned,
    plannedPrivate,
    marks,
    edits: decision.edits,
    isNoOp: false,
  };
}

interface ResolvedInstanceConfig {
  readonly kind: "config";
  readonly config: Value;
  /** The paths of the sensitive values in `config`. */
  readonly marks: readonly ValuePathWithMarks[];
  readonly diagnostics: readonly Diagnostic[];
}

type ApplyTimePlanFailure = Extract<ApplyTimePlanResult, { readonly kind: "failed" }>;

/** Evaluates an instance's configuration again. Fails unless the result is fully known and valid. */
function evaluateFinalConfig(
  { loaded, existing, subject, type }: PlannedInstance,
  self: InstanceBindings,
  scopes: ScopeFactory,
  provider: Provider,
): ResolvedInstanceConfig | ApplyTimePlanFailure {
  const reported: Diagnostic[] = [];
  const configured = evaluateInstanceConfig(
    { loaded: loaded!, self, refreshed: existing },
    scopes,
    [],
    (found) => {
      reported.push(...found);
      return !hasErrors(found);
    },
  );
  if (configured === undefined) return { kind: "failed", diagnostics: reported };
  const isDisabled = isSkippedByCondition(getFields(configured.config)!) === true;
  const { config, marks } = isDisabled ? withStoredSettings(configured, existing) : configured;
  if (!isWhollyKnown(config))
    return { kind: "failed", diagnostics: [...reported, unknownValueError(displayName(subject))] };
  const invalid = withoutSecrets(provider.validateResourceConfig(type.name, config), config, marks);
  return hasErrors(invalid)
    ? { kind: "failed", diagnostics: [...reported, ...invalid] }
    : { kind: "config", config, marks, diagnostics: reported };
}

/** Completes the settings of a disabled step, which must not fail for a value that the run has not produced. */
function withStoredSettings(
  evaluated: EvaluatedInstanceConfig,
  existing: PlannedInstance["existing"],
): EvaluatedInstanceConfig {
  if (isWhollyKnown(evaluated.config)) return evaluated;
  const stored = existing && getFields(existing.object);
  const settings = [...getFields(evaluated.config)!].map(
    ([name, value]) =>
      [name, isWhollyKnown(value) ? value : (stored?.get(name) ?? nullValue(value.type))] as const,
  );
  return { config: objectValue(new Map(settings)), marks: [...evaluated.marks, ...(existing?.marks ?? [])] };
}

function planAgain(
  instance: PlannedInstance,
  { config, marks }: ResolvedInstanceConfig,
  provider: Provider,
): Promise<PlanResponse> {
  const { type, decision, existing, priorPrivate, unsettled } = instance;
  const updates = decision.action === "update";
  return provider.planResource({
    type: type.name,
    config,
    prior: updates ? existing!.object : nullValue(type.objectType),
    priorPrivate,
    // The provider of a saved plan has not seen the earlier changes that can affect a read.
    unsettled: updates && (unsettled || isLiveReadType(type.name)),
    dependencies: decision.dependencies ?? [],
    cover: decision.cover ?? null,
    isFinal: true,
    joinsRun: isInSharedRun(instance) && findSharedRun(type.name, config) !== undefined,
    followsWait: decision.reasons.some(({ aspect }) => aspect === "facts"),
    sensitivePaths: marks.map(({ path }) => path),
  });
}

/** Returns errors if the provider's new plan contradicts the original plan. */
function checkPlanConsistency(
  { subject, planned, decision }: PlannedInstance,
  response: PlanResponse,
  isNoOp: boolean,
): readonly Diagnostic[] {
  if (decision.action === "update" && response.requiresReplace.length > 0)
    return [unexpectedReplacementError(displayName(subject))];
  if (isSkipped(planned) && isSkipped(response.planned)) return [];
  const found = findContradiction(planned, response.planned);
  return found === undefined || isNoOp
    ? []
    : [inconsistentPlanError(displayName(subject), formatPath(found))];
}

/**
 * Returns the attribute changes that were in the original plan but proved to be no-ops once their values were known
 * (rule X5).
 */
function findOmittedEdits(
  edits: readonly PropertyChange[],
  { planned, decision }: PlanResponse,
): readonly PropertyChange[] {
  const listed = new Set(decision.edits.map(({ path }) => formatPath(path)));
  return edits
    .filter(({ path }) => !listed.has(formatPath(path)))
    .map(({ path, before }) => ({ path, before, after: getPath(planned, path) }));
}

const unknownValueError = (name: string): Diagnostic =>
  errorDiagnostic(
    "unknown-value-at-apply",
    "Value still unknown during apply",
    `${name} was not applied because it refers to a value that this run did not produce. Fix any earlier errors, or include the hosts that -limit has excluded, then apply again.`,
  );

const unexpectedReplacementError = (name: string): Diagnostic =>
  errorDiagnostic(
    "inconsistent-final-plan",
    "Inconsistent final plan",
    `${name} was planned as an in-place update, but values that became known during the apply force its replacement. Create a new plan and apply it.`,
  );

const inconsistentPlanError = (name: string, found: string): Diagnostic =>
  errorDiagnostic(
    "inconsistent-final-plan",
    "Inconsistent final plan",
    `Values that became known during the apply changed the plan for ${name}: ${found === "" ? "the object" : found} no longer matches the planned value. Create a new plan and apply it.`,
  );
