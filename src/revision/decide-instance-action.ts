/**
 * @module Plans one resource instance: its new attributes, the action and its reasons, and whether it gets a new
 * `revision`, which triggers handlers. These pure functions are used with both OpenTofu and the embedded engine.
 */

import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { hasErrors } from "../diagnostics/diagnostic.ts";
import { isEntries } from "../values/compact-entries.ts";
import {
  getFields,
  isElements,
  isWhollyKnown,
  type ResourceAttributesAndBlocks,
} from "../values/nested-values.ts";
import { at, type Path, pathEquals } from "../values/path.ts";
import { type Plain, toPlain } from "../values/plain-data.ts";
import { type BlockSchema, objectOfSchema, type ResourceSchema } from "../values/schema/schema.ts";
import { isNull, isUnknown, nullValue, unknownValue, type Value } from "../values/value.ts";
import { dependencyReasons, markAsImported, replaceReasons, updateReasons } from "./change-reasons.ts";
import { substituteIgnoredSettings } from "./drift-policy.ts";
import { type ConfigEditsAndDrift, compareObjects, getRootName } from "./edits-and-drift.ts";
import type { ChangeAction, Decision, DependencyChange, PropertyChange, Reason } from "./plan-decision.ts";
import { isEquivalentOnHost, proposeFields } from "./proposed-new-state.ts";
import { type PlanHookResult, ResourceDiff, type ResourceDiffInput } from "./resource-diff.ts";
import { planRevision } from "./revision.ts";
import { type SettingChange, toSettingChanges } from "./setting-change.ts";
import {
  differingPaths,
  isKeptByLiveCondition,
  isSkippedByCondition,
  planSkipAttributes,
  planSkippedFields,
  wasSkipped,
} from "./skipped-instances.ts";

/** The parts of a resource type's definition that are needed to plan an instance. */
export interface PlannableResourceType {
  readonly type: string;
  /**
   * Whether the resource type manages something on the host, such as a file (`step`), or runs a task, such as a service
   * restart (`action`). An action's `revision` attribute changes only when it runs.
   */
  readonly role: "step" | "action";
  readonly schema: ResourceSchema;
  readonly plan?: (diff: ResourceDiff) => void;
  readonly changed?: (input: ChangeHookInput) => ChangeAction;
}

/**
 * The argument of a resource type's `changed` hook, which chooses between no-op, update and replace (rule X2). Unset
 * attributes are null. If an input is unknown, the hook sees its stored value, and Conn3x plans at least an update.
 */
export interface ChangeHookInput extends ChangeContext {
  readonly old: { readonly [name: string]: Plain };
  readonly new: { readonly [name: string]: Plain };
  /** The action that Conn3x would choose without the hook. This is the only field that reflects drift. */
  readonly proposed: ChangeAction;
}

/**
 * The configuration edits and dependency changes behind a planned change. The resource type's hooks receive them during
 * both plan and apply (rule X5).
 */
export interface ChangeContext {
  /** The edits to the configuration since the last apply. */
  readonly changes: readonly SettingChange[];
  /**
   * The dependencies that the plan updates or replaces, sorted by address (rule X4). Empty when running under OpenTofu
   * or Terraform, which do not pass this information to providers.
   */
  readonly dependencies: readonly DependencyChange[];
  /** Set during the apply if an earlier update of the instance started and did not succeed. */
  readonly isUnfinished?: true;
}

/** The configuration and prior state that {@link decide} needs to plan one resource instance. */
export interface InstancePlanInput {
  /** The resource's configuration. Unset attributes are null. */
  readonly config: Value;
  /** The resource's refreshed state, including any drift. Null if the resource is not in the state. */
  readonly prior: Value;
  /** The resource's attributes after the last apply, without later drift. Null if the resource is not in the state. */
  readonly lastApplied: Value;
  /**
   * Whether an earlier update was interrupted. If so, the resource counts as changed even if the host is already in the
   * desired state, so that the handlers it notifies still run.
   */
  readonly unsettled?: boolean;
  /**
   * The actual values found at the last refresh for settings that accept a pattern, such as the installed package
   * version for `"1.*"`. See `AttributeOptions.fits`.
   */
  readonly exact?: ReadonlyMap<string, string>;
  /** Whether the instance was imported and has not been applied since. */
  readonly imported?: boolean;
  /** The dependencies that the plan updates or replaces. Not available when running under OpenTofu or Terraform. */
  readonly dependencies?: readonly DependencyChange[];
  /** Additional attribute paths to treat as sensitive, beyond those marked in the schema. */
  readonly sensitive?: readonly Path[];
  /** Whether the resource now targets a different host than the one recorded in its prior state. */
  readonly elsewhere?: boolean;
  /** Whether the host's `host_id` has changed, which forces replacement. */
  readonly hasNewHostId?: boolean;
  /** The edits to write-only settings, whose values are neither stored nor planned. */
  readonly writeOnlyEdits?: readonly PropertyChange[];
  /**
   * The names of write-only settings whose secret was only moved to or from another setting. The value is the same, so
   * the host does not need to change.
   */
  readonly sameSecrets?: ReadonlySet<string>;
}

export interface PlannedValuesAndAction {
  readonly planned: Value;
  readonly decision: Decision;
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Plans a create, update, replacement or no-op for a configured resource instance. For an instance that was removed
 * from the configuration, use {@link decideDelete}.
 * @throws RangeError if the resource type's `changed` hook returns an invalid action
 */
export function decide(kind: PlannableResourceType, input: InstancePlanInput): PlannedValuesAndAction {
  const config = getFields(input.config)!;
  const prior = getFields(input.prior);
  if (kind.role === "step" && isSkippedByCondition(config) === true)
    return decideSkipped(kind, config, input);
  // An instance that was skipped by `when = false` has a state entry but nothing on the host, so plan it as a create.
  if (prior === undefined || (kind.role === "step" && wasSkipped(prior)))
    return decideCreate(kind, config, prior, input.sensitive);
  return decideExisting(kind, input, config, prior);
}

/** Plans the deletion of an instance that is no longer in the configuration. */
export function decideDelete(prior: Value, reason: Reason): PlannedValuesAndAction {
  return {
    planned: nullValue(prior.type),
    diagnostics: [],
    decision: { ...noChangeDecision, action: "delete", reasons: [reason] },
  };
}

/** The decision for an instance that is already up to date. */
export const noChangeDecision: Decision = {
  action: "none",
  reasons: [],
  edits: [],
  drift: [],
  requiresReplace: [],
};

function decideCreate(
  kind: PlannableResourceType,
  config: ResourceAttributesAndBlocks,
  prior: ResourceAttributesAndBlocks | undefined,
  sensitive: readonly Path[] | undefined,
): PlannedValuesAndAction {
  const noIgnoredSettings = new Set<string>();
  const { planned, diagnostics } = runPlanHook(kind, config, {
    sensitive,
    prior: undefined,
    applied: undefined,
    externallyManaged: noIgnoredSettings,
  });
  planned.set("revision", planRevision(undefined, true));
  // If the condition turns out to be false, the final plan has no ID yet, or keeps the one of an earlier skipped instance.
  if (kind.role === "step" && isSkippedByCondition(config) === undefined)
    planned.set("id", unknownValue(planned.get("id")!.type));
  const decision: Decision =
    prior === undefined
      ? { ...noChangeDecision, action: "create", reasons: [{ kind: "create" }] }
      : { ...noChangeDecision, action: "update", reasons: explainEdits([at("when")], planned) };
  return { planned: objectOfSchema(kind.schema, planned), diagnostics, decision };
}

function decideSkipped(
  { schema }: PlannableResourceType,
  config: ResourceAttributesAndBlocks,
  { prior, unsettled }: InstancePlanInput,
): PlannedValuesAndAction {
  const stored = getFields(prior);
  const planned = planSkippedFields(schema, config, stored);
  // An unfinished apply may have made its own condition false, and its handlers still need a new revision.
  if (stored !== undefined && !wasSkipped(stored) && isKeptByLiveCondition(config) && !unsettled) {
    // The plugin protocol lets a provider plan a prior value unless it is null, so the instance can stay as it is (rule L3).
    const edited = differingPaths(stored, proposeFields(schema, config, stored));
    const keepable = ["when", "live_when"].filter((name) => !isNull(stored.get(name)!));
    if (edited.every((path) => keepable.includes(getRootName(path))))
      return { planned: prior, diagnostics: [], decision: { ...noChangeDecision, isSuspended: true } };
    planned.set("revision", stored.get("revision")!);
  }
  const paths = stored === undefined ? [] : differingPaths(stored, planned);
  if (stored !== undefined && paths.length === 0)
    return { planned: prior, diagnostics: [], decision: noChangeDecision };
  const decision: Decision =
    stored === undefined
      ? { ...noChangeDecision, action: "create", reasons: [{ kind: "create" }] }
      : {
          ...noChangeDecision,
          action: "update",
          reasons: wasSkipped(stored)
            ? explainEdits(paths, planned)
            : [{ kind: "config", paths: [at("when")] }],
        };
  return { planned: objectOfSchema(schema, planned), diagnostics: [], decision };
}

/** Returns the reason for updating an instance that was skipped. An unknown value is not an edit. */
function explainEdits(paths: readonly Path[], planned: ResourceAttributesAndBlocks): readonly Reason[] {
  const edited = paths.filter((path) => isWhollyKnown(planned.get(getRootName(path))!));
  return [edited.length > 0 ? { kind: "config", paths: edited } : { kind: "unknown_input", paths }];
}

function decideExisting(
  kind: PlannableResourceType,
  input: InstancePlanInput,
  config: ResourceAttributesAndBlocks,
  prior: ResourceAttributesAndBlocks,
): PlannedValuesAndAction {
  const applied = getFields(input.lastApplied) ?? prior;
  const { writeOnlyEdits = [] } = input;
  const rewritten = new Set(writeOnlyEdits.map(({ path }) => getRootName(path)));
  const owned = substituteIgnoredSettings(kind.schema, config, prior, applied, rewritten);
  const { exact } = input;
  const before = {
    prior,
    applied,
    externallyManaged: owned.externallyManaged,
    isUnfinished: input.unsettled === true,
    rewritten,
    ...(exact && { exact }),
  };
  const custom = runPlanHook(kind, owned.config, { ...before, sensitive: input.sensitive }, input.elsewhere);
  const diagnostics = [...owned.diagnostics, ...custom.diagnostics];
  const planned = custom.planned;
  const compared = compareObjects(kind.schema, {
    config,
    prior,
    applied,
    planned,
    externallyManaged: owned.externallyManaged,
    writeOnlyEdits,
    ...(input.sameSecrets && { sameSecrets: input.sameSecrets }),
    ...(input.exact && { exact: input.exact }),
  });
  const unsettled = input.unsettled === true && kind.role === "step";
  const comparison = unsettled ? { ...compared, differs: true, touchesHost: true } : compared;
  const forced = hasErrors(diagnostics)
    ? []
    : findReplacementPaths(kind.schema, comparison, [
        ...custom.forced,
        ...(input.hasNewHostId ? [at("ssh", "host_id")] : []),
      ]);
  const action = chooseAction(kind, input, applied, planned, comparison, forced);
  // If the instance's own edits and drift do not explain the action, the `changed` hook must have chosen it because a
  // dependency changed.
  const isCausedByDependencies =
    action !== "none" && (!comparison.differs || (action === "replace" && forced.length === 0));
  const others = isCausedByDependencies ? dependencyReasons(input.dependencies ?? []) : [];
  const { imported = false } = input;
  const requiresReplace = action === "replace" && forced.length === 0 ? [at("revision")] : forced;
  if (action === "none") {
    return { planned: input.prior, decision: { ...noChangeDecision, drift: comparison.drift }, diagnostics };
  }
  // Handlers normally run by being replaced. A handler's `plan` hook can instead request a run as an in-place update,
  // by marking the `revision` attribute as unknown. A step's hook can declare in the same way that an edit affects the host.
  const runsInPlace = kind.role === "action" && isUnknown(planned.get("revision")!);
  const changesHost =
    action === "replace" ||
    runsInPlace ||
    (kind.role === "step" &&
      (comparison.touchesHost || others.length > 0 || isUnknown(planned.get("revision")!)));
  planned.set("revision", planRevision(prior.get("revision"), changesHost));
  return {
    planned: objectOfSchema(kind.schema, planned),
    diagnostics,
    decision: {
      action: action,
      reasons: runsInPlace
        ? [{ kind: "triggers", paths: [at("triggers")] }]
        : collectReasons(kind.schema, action, comparison, { requiresReplace, others, unsettled, imported }),
      edits: comparison.edits,
      drift: comparison.drift,
      requiresReplace,
      ...(runsInPlace && { runEvidence: { cause: "lost_step" } }),
    },
  };
}

function collectReasons(
  schema: BlockSchema,
  action: ChangeAction,
  comparison: ConfigEditsAndDrift,
  { requiresReplace, others, unsettled, imported }: ChangeReasonInputs,
): readonly Reason[] {
  const own = (reasons: readonly Reason[]) => (imported ? markAsImported(reasons) : reasons);
  // When a resource type's `changed` hook requests a replacement, OpenTofu is told that the internal `revision`
  // attribute forces it. Show the user the edited settings instead, because they are the real cause.
  const byEdits =
    comparison.edits.length > 0 && requiresReplace.every((path) => getRootName(path) === "revision");
  const paths = byEdits ? comparison.edits.map(({ path }) => path) : requiresReplace;
  if (action === "replace") return others.length > 0 ? others : own(replaceReasons(schema, paths));
  return [...own(updateReasons(comparison, unsettled)), ...others];
}

interface ChangeReasonInputs {
  readonly requiresReplace: readonly Path[];
  /** The reasons that are caused by changes to dependencies. */
  readonly others: readonly Reason[];
  readonly unsettled: boolean;
  readonly imported: boolean;
}

/**
 * Computes the default planned values from the configuration and prior state, and lets the resource type's `plan` hook
 * adjust them.
 */
function runPlanHook(
  kind: PlannableResourceType,
  config: ResourceAttributesAndBlocks,
  before: Pick<
    ResourceDiffInput,
    "prior" | "applied" | "externallyManaged" | "exact" | "isUnfinished" | "rewritten" | "sensitive"
  >,
  elsewhere = false,
): PlanHookResult {
  const proposed = proposeFields(kind.schema, config, before.prior, elsewhere);
  // A move to another host does not run a handler, and an unknown revision would announce a run.
  if (elsewhere && kind.role === "action") proposed.set("revision", before.prior!.get("revision")!);
  const diff = new ResourceDiff({ type: kind.type, schema: kind.schema, config, ...before }, proposed);
  kind.plan?.(diff);
  const outcome = diff.outcome();
  planSkipAttributes(kind.schema, config, outcome.planned);
  return outcome;
}

function findReplacementPaths(
  schema: BlockSchema,
  { edits, drift }: ConfigEditsAndDrift,
  forced: readonly Path[],
): readonly Path[] {
  // Changing a setting from unset to its explicit default value, or back, must not force a replacement.
  const isRespelled = ({ path, before, after }: PropertyChange): boolean => {
    const attribute = path.length === 1 ? schema.attributes[getRootName(path)] : undefined;
    return (
      attribute?.default !== undefined &&
      before !== undefined &&
      after !== undefined &&
      isEquivalentOnHost(attribute, before, after, undefined)
    );
  };
  const identity = [...edits, ...drift]
    .filter((change) => !isRespelled(change))
    .map(({ path }) => at(getRootName(path)))
    .filter((path) => schema.attributes[getRootName(path)]?.identity ?? false);
  return [...identity, ...forced].filter((path, i, all) => all.findIndex((p) => pathEquals(p, path)) === i);
}

function chooseAction(
  kind: PlannableResourceType,
  { dependencies = [], sensitive = [] }: InstancePlanInput,
  applied: ResourceAttributesAndBlocks,
  planned: ResourceAttributesAndBlocks,
  comparison: ConfigEditsAndDrift,
  requiresReplace: readonly Path[],
): ChangeAction {
  if (requiresReplace.length > 0) return "replace";
  const defaultAction: ChangeAction = comparison.differs ? "update" : "none";
  if (kind.changed === undefined) return defaultAction;
  const action = kind.changed({
    old: plainObject(applied),
    new: plainObject(
      new Map([...planned].map(([name, value]) => [name, replaceUnknowns(value, applied.get(name))])),
    ),
    changes: toSettingChanges(comparison.edits, kind.schema, sensitive),
    dependencies,
    proposed: defaultAction,
  });
  if (!validActions.has(action)) {
    throw new RangeError(
      `The "changed" hook of ${kind.type} returned ${JSON.stringify(action)}, but it must return "none", "update" or "replace".`,
    );
  }
  // Plan an update if any edited value is still unknown, even if the `changed` hook returned `none`. The final value
  // may require a change (rule X2).
  const unknownInput = comparison.edits.some(({ after }) => after !== undefined && !isWhollyKnown(after));
  return action === "none" && unknownInput ? "update" : action;
}

const validActions: ReadonlySet<ChangeAction> = new Set(["none", "update", "replace"]);

/** Replaces the unknown parts of a value with the stored values, or with null if none are stored. */
function replaceUnknowns(value: Value, saved: Value | undefined): Value {
  if (isWhollyKnown(value)) return value;
  if (isUnknown(value)) return saved ?? nullValue(value.type);
  const { type, data } = value;
  if (isElements(data)) {
    const old = saved !== undefined && isElements(saved.data) ? saved.data : [];
    return { type, data: data.map((element, i) => replaceUnknowns(element, old[i])) };
  }
  if (!isEntries(data)) return value;
  const old = saved !== undefined && isEntries(saved.data) ? saved.data : new Map<string, Value>();
  return {
    type,
    data: new Map([...data].map(([name, inner]) => [name, replaceUnknowns(inner, old.get(name))])),
  };
}

const plainObject = (fields: ResourceAttributesAndBlocks): { readonly [name: string]: Plain } =>
  Object.fromEntries([...fields].map(([name, value]) => [name, toPlain(value)]));
