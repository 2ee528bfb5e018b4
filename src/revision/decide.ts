/**
 * @module Plans one instance. It computes the planned object, the action and its reasons, and whether the revision is
 * kept. The functions are pure and are shared by all engines.
 */
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { hasErrors } from "../diagnostics/diagnostic.ts";
import { at, type Path, pathEquals } from "../values/path.ts";
import { type Plain, toPlain } from "../values/plain.ts";
import { type BlockSchema, objectOfSchema, type ResourceSchema } from "../values/schema/schema.ts";
import { isNull, isUnknown, nullValue, unknownValue, type Value } from "../values/value.ts";
import { isElements, isEntries, isWhollyKnown } from "../values/walk.ts";
import { type Comparison, compareObjects, topName } from "./comparison.ts";
import type { ChangeAnswer, Decision, DependencyChange, PropertyChange, Reason } from "./decision.ts";
import { substituteOwned } from "./ownership.ts";
import { type Fields, fieldsOf, proposedFields, sameOnHost } from "./proposal.ts";
import { dependencyReasons, replaceReasons, sinceImport, updateReasons } from "./reasons.ts";
import { type DiffInstance, type DiffOutcome, ResourceDiff } from "./resource-diff.ts";
import { type SettingChange, settingChanges } from "./setting-change.ts";
import { differingPaths, planSkip, skippedFields, skips, wasSkipped } from "./skip.ts";

/** The parts of a kind definition that are needed to plan an instance. */
export interface DecidingKind {
  readonly type: string;
  /** Whether the kind is a step or an action. The revision of an action changes only when the action runs. */
  readonly role: "step" | "action";
  readonly schema: ResourceSchema;
  readonly plan?: (diff: ResourceDiff) => void;
  readonly changed?: (question: ChangeQuestion) => ChangeAnswer;
}

/**
 * The argument of a kind's `changed` hook (X2). The objects contain every attribute, with null for unset ones. An
 * unknown input is replaced by its stored value, and the resulting action is then at least an update.
 */
export interface ChangeQuestion extends Changing {
  readonly old: { readonly [name: string]: Plain };
  readonly new: { readonly [name: string]: Plain };
  /** The action that Conn3x would choose without the hook. This is the only field that reflects drift. */
  readonly proposed: ChangeAnswer;
}

/**
 * The possible causes of a change to an instance. A kind receives them during planning and again during the apply (X5).
 */
export interface Changing {
  /** The edits to the configuration since the last apply. */
  readonly changes: readonly SettingChange[];
  /**
   * The referenced instances that the plan updates or replaces, sorted by address (X4). Only the embedded engine
   * provides them.
   */
  readonly dependencies: readonly DependencyChange[];
}

/** The data from which {@link decide} plans one instance. */
export interface DecisionInput {
  /** The configured object, in which unset attributes are null. */
  readonly config: Value;
  /** The refreshed object, including any drift. It is null if the instance is not in the state. */
  readonly prior: Value;
  /** The object as it was last applied. It is null if there is no prior object. */
  readonly lastApplied: Value;
  /**
   * Whether an earlier update was interrupted. If so, the revision is renewed even if the host is already in the
   * desired state.
   */
  readonly unsettled?: boolean;
  /** The exact identifiers that settings resolved to on the host at the last read. See `AttributeOptions.fits`. */
  readonly exact?: ReadonlyMap<string, string>;
  /** Whether the instance was imported and has not been applied since. */
  readonly imported?: boolean;
  /** The dependencies that the plan updates or replaces. Only the embedded engine provides them. */
  readonly dependencies?: readonly DependencyChange[];
  /** The paths that are sensitive in addition to those that the schema marks. */
  readonly sensitive?: readonly Path[];
  /** Whether the instance now targets a different host from the one on which the prior object was read. */
  readonly elsewhere?: boolean;
  /** The edits to write-only settings, whose values are neither stored nor planned. */
  readonly writeOnlyEdits?: readonly PropertyChange[];
  /**
   * The edited write-only settings whose edits have no effect on the host, because the same value only moved to or from
   * another setting.
   */
  readonly sameSecrets?: ReadonlySet<string>;
}

export interface Outcome {
  readonly planned: Value;
  readonly decision: Decision;
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Plans an instance that is in the configuration. Use {@link decideDelete} for an instance that has been removed from
 * it.
 *
 * @throws RangeError if the kind's `changed` hook returns an invalid action
 */
export function decide(kind: DecidingKind, input: DecisionInput): Outcome {
  const config = fieldsOf(input.config)!;
  const prior = fieldsOf(input.prior);
  if (kind.role === "step" && skips(config) === true) return decideSkipped(kind.schema, config, input);
  // An instance that `when` has skipped until now is in the state, but its object still has to be created.
  if (prior === undefined || (kind.role === "step" && wasSkipped(prior)))
    return decideMaking(kind, config, prior);
  return decideExisting(kind, input, config, prior);
}

/** Plans the deletion of an instance that is no longer in the configuration. */
export function decideDelete(prior: Value, reason: Reason): Outcome {
  return {
    planned: nullValue(prior.type),
    diagnostics: [],
    decision: { ...nothing, action: "delete", reasons: [reason] },
  };
}

const nothing: Decision = { action: "none", reasons: [], edits: [], drift: [], requiresReplace: [] };

function decideMaking(kind: DecidingKind, config: Fields, prior: Fields | undefined): Outcome {
  const nobody = new Set<string>();
  const { planned, diagnostics } = customPlan(kind, config, {
    prior: undefined,
    applied: undefined,
    theirs: nobody,
  });
  planned.set("revision", unknownValue(planned.get("revision")!.type));
  const decision: Decision =
    prior === undefined
      ? { ...nothing, action: "create", reasons: [{ kind: "create" }] }
      : { ...nothing, action: "update", reasons: [{ kind: "config", paths: [at("when")] }] };
  return { planned: objectOfSchema(kind.schema, planned), diagnostics, decision };
}

function decideSkipped(schema: ResourceSchema, config: Fields, { prior }: DecisionInput): Outcome {
  const stored = fieldsOf(prior);
  const planned = skippedFields(schema, config, stored);
  const paths = stored === undefined ? [] : differingPaths(stored, planned);
  if (stored !== undefined && paths.length === 0)
    return { planned: prior, diagnostics: [], decision: nothing };
  const decision: Decision =
    stored === undefined
      ? { ...nothing, action: "create", reasons: [{ kind: "create" }] }
      : {
          ...nothing,
          action: "update",
          reasons: [{ kind: "config", paths: wasSkipped(stored) ? paths : [at("when")] }],
        };
  return { planned: objectOfSchema(schema, planned), diagnostics: [], decision };
}

function decideExisting(kind: DecidingKind, input: DecisionInput, config: Fields, prior: Fields): Outcome {
  const applied = fieldsOf(input.lastApplied) ?? prior;
  const { writeOnlyEdits = [] } = input;
  const rewritten = new Set(writeOnlyEdits.map(({ path }) => topName(path)));
  const owned = substituteOwned(kind.schema, config, prior, applied, rewritten);
  const { exact } = input;
  const before = { prior, applied, theirs: owned.theirs, ...(exact && { exact }) };
  const custom = customPlan(kind, owned.config, before, input.elsewhere);
  const diagnostics = [...owned.diagnostics, ...custom.diagnostics];
  const planned = custom.planned;
  const compared = compareObjects(kind.schema, {
    config,
    prior,
    applied,
    planned,
    theirs: owned.theirs,
    writeOnlyEdits,
    ...(input.sameSecrets && { sameSecrets: input.sameSecrets }),
    ...(input.exact && { exact: input.exact }),
  });
  const unsettled = input.unsettled === true && kind.role === "step";
  const comparison = unsettled ? { ...compared, differs: true, touchesHost: true } : compared;
  const forced = hasErrors(diagnostics) ? [] : replacePaths(kind.schema, comparison, custom.forced);
  const answer = answerOf(kind, input, applied, planned, comparison, forced);
  // If the instance's own differences do not explain the action, the kind must have reacted to a dependency.
  const byOthers =
    answer !== "none" && (!comparison.differs || (answer === "replace" && forced.length === 0));
  const others = byOthers ? dependencyReasons(input.dependencies ?? []) : [];
  const { imported = false } = input;
  const requiresReplace = answer === "replace" && forced.length === 0 ? [at("revision")] : forced;
  if (answer === "none") {
    return { planned: input.prior, decision: { ...nothing, drift: comparison.drift }, diagnostics };
  }
  // An action whose plan hook requested a new revision runs without being replaced.
  const runsInPlace = kind.role === "action" && isUnknown(planned.get("revision")!);
  const runsAgain =
    answer === "replace" ||
    runsInPlace ||
    (kind.role === "step" && (comparison.touchesHost || others.length > 0));
  const revision = prior.get("revision")!;
  planned.set("revision", runsAgain || isNull(revision) ? unknownValue(revision.type) : revision);
  return {
    planned: objectOfSchema(kind.schema, planned),
    diagnostics,
    decision: {
      action: answer,
      reasons: runsInPlace
        ? [{ kind: "triggers", paths: [at("triggers")] }]
        : reasonsOf(kind.schema, answer, comparison, { requiresReplace, others, unsettled, imported }),
      edits: comparison.edits,
      drift: comparison.drift,
      requiresReplace,
      ...(runsInPlace ? { runs: true as const } : {}),
    },
  };
}

function reasonsOf(
  schema: BlockSchema,
  answer: ChangeAnswer,
  comparison: Comparison,
  { requiresReplace, others, unsettled, imported }: Because,
): readonly Reason[] {
  const own = (reasons: readonly Reason[]) => (imported ? sinceImport(reasons) : reasons);
  // If the kind requested the replacement, engines see `revision` as the cause, but the edits are more useful to the
  // user.
  const byEdits =
    comparison.edits.length > 0 && requiresReplace.every((path) => topName(path) === "revision");
  const paths = byEdits ? comparison.edits.map(({ path }) => path) : requiresReplace;
  if (answer === "replace") return others.length > 0 ? others : own(replaceReasons(schema, paths));
  return [...own(updateReasons(comparison, unsettled)), ...others];
}

interface Because {
  readonly requiresReplace: readonly Path[];
  /** The reasons that are caused by changes to dependencies. */
  readonly others: readonly Reason[];
  readonly unsettled: boolean;
  readonly imported: boolean;
}

/** Computes the proposed object and lets the kind's `plan` hook adjust it. */
function customPlan(
  kind: DecidingKind,
  config: Fields,
  before: Pick<DiffInstance, "prior" | "applied" | "theirs" | "exact">,
  elsewhere = false,
): DiffOutcome {
  const proposed = proposedFields(kind.schema, config, before.prior, elsewhere);
  const diff = new ResourceDiff({ type: kind.type, schema: kind.schema, config, ...before }, proposed);
  kind.plan?.(diff);
  const outcome = diff.outcome();
  planSkip(kind.schema, config, outcome.planned);
  return outcome;
}

function replacePaths(
  schema: BlockSchema,
  { edits, drift }: Comparison,
  forced: readonly Path[],
): readonly Path[] {
  // Setting an attribute to its default explicitly, or unsetting it again, does not change the identity of the object.
  const isRespelled = ({ path, before, after }: PropertyChange): boolean => {
    const attribute = path.length === 1 ? schema.attributes[topName(path)] : undefined;
    return (
      attribute?.default !== undefined &&
      before !== undefined &&
      after !== undefined &&
      sameOnHost(attribute, before, after, undefined)
    );
  };
  const identity = [...edits, ...drift]
    .filter((change) => !isRespelled(change))
    .map(({ path }) => at(topName(path)))
    .filter((path) => schema.attributes[topName(path)]?.identity ?? false);
  return [...identity, ...forced].filter((path, i, all) => all.findIndex((p) => pathEquals(p, path)) === i);
}

function answerOf(
  kind: DecidingKind,
  { dependencies = [], sensitive = [] }: DecisionInput,
  applied: Fields,
  planned: Fields,
  comparison: Comparison,
  requiresReplace: readonly Path[],
): ChangeAnswer {
  if (requiresReplace.length > 0) return "replace";
  const standard: ChangeAnswer = comparison.differs ? "update" : "none";
  if (kind.changed === undefined) return standard;
  const answer = kind.changed({
    old: plainObject(applied),
    new: plainObject(new Map([...planned].map(([name, value]) => [name, standIn(value, applied.get(name))]))),
    changes: settingChanges(comparison.edits, kind.schema, sensitive),
    dependencies,
    proposed: standard,
  });
  if (!answers.has(answer)) {
    throw new RangeError(
      `The "changed" hook of ${kind.type} returned ${JSON.stringify(answer)}, but it must return "none", "update" or "replace".`,
    );
  }
  // An unknown input may turn out to require a change, regardless of the hook's result (X2).
  const unknownInput = comparison.edits.some(({ after }) => after !== undefined && !isWhollyKnown(after));
  return answer === "none" && unknownInput ? "update" : answer;
}

const answers: ReadonlySet<ChangeAnswer> = new Set(["none", "update", "replace"]);

/** Replaces the unknown parts of a value with the stored values, or with null if none are stored. */
function standIn(value: Value, saved: Value | undefined): Value {
  if (isWhollyKnown(value)) return value;
  if (isUnknown(value)) return saved ?? nullValue(value.type);
  const { type, data } = value;
  if (isElements(data)) {
    const old = saved !== undefined && isElements(saved.data) ? saved.data : [];
    return { type, data: data.map((element, i) => standIn(element, old[i])) };
  }
  if (!isEntries(data)) return value;
  const old = saved !== undefined && isEntries(saved.data) ? saved.data : new Map<string, Value>();
  return { type, data: new Map([...data].map(([name, inner]) => [name, standIn(inner, old.get(name))])) };
}

const plainObject = (fields: Fields): { readonly [name: string]: Plain } =>
  Object.fromEntries([...fields].map(([name, value]) => [name, toPlain(value)]));
