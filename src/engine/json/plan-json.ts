/**
 * @module Formats a plan as `tofu show -json PLANFILE` does. Conn3x adds `urn` fields, and `conn3x` objects with
 * reasons, hosts and steps.
 * Source: https://opentofu.org/docs/internals/json-format/#plan-representation. The fields `applyable` and `complete`
 * come from Terraform.
 */

import { type Configuration, getProviderName } from "../../compiler/index.ts";
import { providerSchema } from "../../core/index.ts";
import type { Decision, PropertyChange } from "../../revision/plan-decision.ts";
import { getPath, isWhollyKnown } from "../../values/nested-values.ts";
import { at, type Path } from "../../values/path.ts";
import type { UrnResolver } from "../../values/urn.ts";
import { isNull, nullValue, type Value } from "../../values/value.ts";
import { listLeftOut, type Plan, type PlannedChange, planHasChanges } from "../plan.ts";
import { stateToolVersion } from "../state/state.ts";
import { getActionReason, getPlanActions, reasonData } from "./action-names.ts";
import { classifyEffect } from "./change-effect.ts";
import { checksData } from "./checks-json.ts";
import { configurationJson } from "./configuration-json.ts";
import { arrayJson, exactJson, mixedJson, objectJson, plainJson, toJsonData } from "./exact-json.ts";
import { type InstanceNaming, instanceData, modulesJson, sortInstances } from "./modules-json.ts";
import { outputChangesJson, plannedOutputsJson, priorOutputsJson } from "./plan-outputs-json.ts";
import { findRelevantAttributes } from "./relevant-attributes.ts";
import { type ConfigurationDeclarations, collectDeclarations } from "./resource-declarations.ts";
import { runData } from "./run-metadata-json.ts";
import type { ResourceChange } from "./snapshot.ts";
import { stateValuesJson, storedInstanceJson } from "./state-json.ts";
import { sensitiveMask, unknownMask } from "./value-mask.ts";

/** Formats a plan as single-line JSON. As in OpenTofu, the result contains sensitive values in clear text. */
export function planJson(plan: Plan, configuration: Configuration, urnOf: UrnResolver): string {
  const naming = { urnOf, providerName: getProviderName(configuration) };
  const changes = sortInstances(plan.changes);
  const context = { naming, declarations: collectDeclarations(configuration) };
  const listOf = (some: readonly PlannedChange[]) =>
    arrayJson(some.map((change) => mixedJson(describeChange(change, context, change, encodeExactly))));
  // Omit drift from a destroy plan to match OpenTofu, which runs the refresh as a separate plan before a destroy.
  const drifted = changes.filter(({ stored }) => stored !== undefined && plan.mode !== "destroy");
  const relevant = findRelevantAttributes(plan, configuration);
  const checks = checksData(plan.checks);
  return objectJson({
    format_version: plainJson("1.2"),
    terraform_version: plainJson(stateToolVersion),
    variables: variablesJson(plan),
    planned_values: objectJson({
      outputs: plannedOutputsJson(plan.outputs),
      root_module: modulesJson(
        plan.changes.filter(({ after }) => !isNull(after)),
        (change) => valueJson(change, naming),
      ),
    }),
    resource_drift:
      drifted.length === 0 ? undefined : arrayJson(drifted.map((change) => driftJson(change, naming))),
    resource_changes: listOf(changes),
    output_changes: outputChangesJson(plan.outputs),
    prior_state: priorStateJson(plan, naming),
    configuration: configurationJson(configuration),
    relevant_attributes: relevant.length === 0 ? undefined : plainJson(relevant),
    checks: checks === undefined ? undefined : plainJson(checks),
    timestamp: plan.planTime && plainJson(plan.planTime.toISOString().replace(/\.\d+Z$/, "Z")),
    applyable: String(planHasChanges(plan)),
    complete: String(!plan.isPartial),
    errored: "false",
    conn3x: mixedJson({
      ...runData(plan, configuration),
      left_out: () => listOf(sortInstances(listLeftOut(plan))),
    }),
  });
}

function variablesJson({ variables }: Plan): string | undefined {
  if (variables === undefined || variables.size === 0) return undefined;
  const members = [...variables].map(([name, value]) => [name, objectJson({ value: exactJson(value) })]);
  return objectJson(Object.fromEntries(members));
}

const getSchema = ({ type }: PlannedChange) => providerSchema.resources.get(type);

const sensitiveMaskJson = (change: PlannedChange, value: Value): string =>
  plainJson(sensitiveMask(value, getSchema(change)));

const valueJson = (change: PlannedChange, naming: InstanceNaming): string =>
  mixedJson({
    ...instanceData(change, naming),
    schema_version: getSchema(change)?.version ?? 0,
    values: () => exactJson(change.after),
    sensitive_values: () => sensitiveMaskJson(change, change.after),
    urn: naming.urnOf(change.address),
  });

/** Formats the `prior_state` field, which is the state after the refresh. */
function priorStateJson(plan: Plan, naming: InstanceNaming): string {
  const existing = [...plan.changes, ...listLeftOut(plan)]
    .filter(({ before }) => !isNull(before))
    .map((change) => ({ ...change, address: change.movedFrom ?? change.address }));
  return objectJson({
    format_version: plainJson("1.0"),
    terraform_version: plainJson(stateToolVersion),
    values: stateValuesJson({
      outputs: priorOutputsJson(plan.outputs),
      root_module: modulesJson(existing, (change) =>
        storedInstanceJson(change, change.prior ?? unknownPrior, naming, {
          deposed: change.deposed,
          values: exactJson(change.before),
          sensitive_values: sensitiveMaskJson(change, change.before),
        }),
      ),
    }),
  });
}

const unknownPrior = { schemaVersion: 0, tainted: false, dependencies: [] } as const;

interface ChangeJsonContext {
  readonly naming: InstanceNaming;
  readonly declarations: ConfigurationDeclarations;
}

/** Converts a value for its place in a resource change. */
type ValueEncoder = (value: Value | undefined) => unknown;

/** Keeps the precision of numbers, in the form that {@link mixedJson} accepts. */
const encodeExactly: ValueEncoder = (value) => () => exactJson(value);

/**
 * Returns one element of `resource_changes` as data.
 *
 * @param shown a copy of the change with masked secrets, whose values are written instead of the original ones
 */
export const changeData = (
  change: PlannedChange,
  context: ChangeJsonContext,
  shown: PlannedChange,
): ResourceChange => describeChange(change, context, shown, toJsonData) as ResourceChange;

function describeChange(
  change: PlannedChange,
  { naming, declarations }: ChangeJsonContext,
  shown: PlannedChange,
  encode: ValueEncoder,
): object {
  const { decision, before, after, host, circuit, member, unread, movedFrom, importing } = shown;
  const [reason, urn] = [getActionReason(change), naming.urnOf(change.address)];
  const paths = decision.action === "replace" ? decision.requiresReplace.map(pathData) : [];
  return {
    ...instanceData(change, naming),
    ...(movedFrom !== undefined && { previous_address: movedFrom }),
    ...(change.deposed !== undefined && { deposed: change.deposed }),
    change: {
      actions: getPlanActions(change),
      ...beforeAfterFields(change, before, after, encode),
      ...(paths.length > 0 && { replace_paths: paths }),
      ...(importing !== undefined && { importing: { id: importing } }),
    },
    ...(reason !== undefined && { action_reason: reason }),
    ...(urn !== undefined && { urn }),
    conn3x: {
      host: host ?? null,
      circuit: circuit ?? null,
      step: member ?? null,
      ...reasonData(change),
      ...differenceFields(change, decision, encode),
      ...(unread && { unread: true }),
      existing: encode(decision.existing),
      ...stepData(change, declarations),
    },
  };
}

function stepData(change: PlannedChange, declarations: ConfigurationDeclarations) {
  const { written = null, notifies = [], allowances = [] } = declarations.of(change.address) ?? {};
  const active = !isNull(change.after) && getPath(change.after, at("when"))?.data !== false;
  return {
    effect: classifyEffect(change),
    ...(change.decision.onboarding && { adoption: change.decision.onboarding }),
    active,
    ...(change.condition !== undefined && { procedure: change.circuit! }),
    written,
    notifies,
    allowed: allowances.map(({ rule }) => rule),
  };
}

const beforeAfterFields = (change: PlannedChange, before: Value, after: Value, encode: ValueEncoder) => ({
  before: encode(before),
  after: encode(after),
  after_unknown: unknownMask(after),
  before_sensitive: sensitiveMask(before, getSchema(change)),
  after_sensitive: sensitiveMask(after, getSchema(change)),
});

/** Describes the configuration changes (`edits`) and the changes found on the host (`drift`). */
function differenceFields(change: PlannedChange, { edits, drift }: Decision, encode: ValueEncoder) {
  if (edits.length + drift.length === 0) return {};
  // The values of a difference need not have marks, so both are flagged if either object has a secret at the path.
  const masks = [change.before, change.after].map((object) => sensitiveMask(object, getSchema(change)));
  const describe = (list: readonly PropertyChange[], old: string, now: string) =>
    list.map(({ path, before, after }) => ({
      path: pathData(path),
      [old]: encode(before),
      [now]: encode(after),
      ...(after && !isWhollyKnown(after) && { [`${now}_unknown`]: unknownMask(after) }),
      ...(masks.some((mask) => isFlagged(mask, pathData(path))) && {
        [`${old}_sensitive`]: true,
        [`${now}_sensitive`]: true,
      }),
    }));
  return {
    ...(edits.length > 0 && { edits: describe(edits, "before", "after") }),
    ...(drift.length > 0 && { drift: describe(drift, "expected", "found") }),
  };
}

/** Checks whether a mask flags the value at the path, one of its containers or one of its parts. */
const isFlagged = (mask: unknown, [step, ...rest]: readonly (string | number)[]): boolean =>
  mask === true ||
  (step === undefined
    ? Object.values(mask ?? {}).some((inner) => isFlagged(inner, []))
    : isFlagged(Object(mask)[step], rest));

/** Formats one element of `resource_drift`, which compares the stored object with the object on the host. */
function driftJson(change: PlannedChange, naming: InstanceNaming): string {
  const { stored, before, host } = change;
  const gone = change.decision.reasons.some(({ kind }) => kind === "gone");
  const prior = stored ?? before;
  const found = gone ? nullValue(prior.type) : before;
  return mixedJson({
    ...instanceData(change, naming),
    change: {
      actions: [gone ? "delete" : "update"],
      ...beforeAfterFields(change, prior, found, encodeExactly),
    },
    urn: naming.urnOf(change.address),
    conn3x: {
      host: host ?? null,
      ...differenceFields(change, { ...change.decision, edits: [] }, encodeExactly),
    },
  });
}

/** Converts an attribute path to an array such as `["triggers", 0]`. */
const pathData = (path: Path): readonly (string | number)[] =>
  path.map((step) => ("attribute" in step ? step.attribute : "index" in step ? step.index : step.key));
