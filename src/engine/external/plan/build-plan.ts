/**
 * @module Converts an OpenTofu or Terraform JSON plan to a Conn3x plan with the same instances and actions. The reason
 * for each change comes from the Conn3x provider if it recorded one, and otherwise from the JSON plan.
 * Source: https://opentofu.org/docs/internals/json-format/#plan-representation
 */

import type { Configuration } from "../../../compiler/index.ts";
import type { ProviderSchema } from "../../../core/index.ts";
import { formatIdentityImportId, normalizeLogin } from "../../../core/index.ts";
import { noChangeDecision } from "../../../revision/decide-instance-action.ts";
import type { Decision, PropertyChange, Reason } from "../../../revision/plan-decision.ts";
import { isSkipped } from "../../../revision/skipped-instances.ts";
import { findDifferences } from "../../../revision/value-differences.ts";
import { withoutModuleKeys } from "../../../values/address.ts";
import { jsonText, typeFromJson } from "../../../values/json/json.ts";
import {
  arrayAt,
  fieldOf,
  isJsonArray,
  type Json,
  keyAt,
  objectAt,
  textAt,
} from "../../../values/json/json-tree.ts";
import { markPaths, unmarkDeep, withMark } from "../../../values/marks.ts";
import { memoize } from "../../../values/memoize.ts";
import { getPath, setPath } from "../../../values/nested-values.ts";
import { at, isWithinPath } from "../../../values/path.ts";
import { schemaType } from "../../../values/schema/schema.ts";
import { withDerivedMarks } from "../../../values/schema/sensitive-paths.ts";
import { dynamicType, stringType, type Type } from "../../../values/type.ts";
import { boolValue, isNull, unknownValue, type Value } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { sortTopologically } from "../../graph/topological-sort.ts";
import {
  decodePlanValue,
  listModuleResources,
  type PlanValueWithMasks,
  unknownSchema,
  withoutBarriers,
} from "../../json/plan-values.ts";
import { hideSensitiveFileDiffs } from "../../plan/sensitive-file-diffs.ts";
import { previousEndpoint } from "../../plan/stored/host-address-changes.ts";
import { instanceRemovalReason, resourceRemovalReason } from "../../plan/stored/removal-reason.ts";
import type { OutputChange, Plan, PlannedChange } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";
import { explainChange, type PlannedAction } from "./change-reasons.ts";
import { type ResourcesInDependencyOrder, withDependencies } from "./dependencies.ts";
import { type InstanceIdentityResolver, isConn3xType } from "./instance-identities.ts";
import {
  readChecks,
  readDeferredReads,
  readPlanTime,
  readPriorInstances,
  readVariables,
} from "./plan-metadata.ts";
import { isForgotten, readActions, toPlannedAction } from "./planned-action.ts";

/** The configuration and provider data that are needed to interpret an engine's JSON plan. */
export interface PlanConversionInput {
  readonly configured: LoadedConfiguration;
  readonly schema: ProviderSchema;
  readonly log: ProviderSideChannel;
  readonly subjects: InstanceIdentityResolver;
  readonly mode: Plan["mode"];
  readonly coverage?: Plan["coverage"];
  /** The configuration of the root module. */
  readonly configuration: Pick<Configuration, "variables">;
}

/**
 * Builds a Conn3x plan from an external engine's JSON plan.
 *
 * @param json the output of `show -json` for the plan file
 */
export function buildPlan(json: Json, source: PlanConversionInput): Plan {
  const drifted = listManagedChanges(json, "resource_drift");
  const gone = new Map(
    drifted
      .filter((change) => readActions(change) === "delete")
      .map((change) => [textAt(change, "address"), change]),
  );
  const resources = listManagedChanges(json, "resource_changes");
  const remainingHosts = findRemainingHosts(resources, source.subjects);
  const changes =
    source.mode === "refresh-only"
      ? [
          ...drifted.map((change) => buildDriftChange(change, source)),
          ...buildUnchangedInstances(json, drifted, source),
        ]
      : resources.flatMap((change) => {
          const action = toPlannedAction(readActions(change));
          return action === undefined
            ? []
            : [buildPlannedChange(change, action, { ...source, gone, remainingHosts })];
        });
  const prior = readPriorInstances(json);
  const withPrior = (change: PlannedChange): PlannedChange => {
    const stored = change.deposed === undefined ? prior.get(change.movedFrom ?? change.address) : undefined;
    return stored === undefined ? change : { ...change, prior: stored };
  };
  return {
    mode: source.mode,
    ...readVariables(json, source.configuration),
    ...readChecks(json),
    ...readPlanTime(json),
    ...readDeferredReads(json),
    changes: withDependencies(
      sortChanges(
        hideSensitiveFileDiffs(changes.map(withPrior), source.coverage, source.log.listRealNames()),
        source.configured,
        json,
      ),
      source.configured,
    ),
    outputs: Object.entries(objectAt(json, "output_changes")).map(([name, change]) =>
      buildOutputChange(name, change, json),
    ),
    diagnostics: [],
    stateChanged: drifted.some((change) => readActions(change) !== "no-op"),
  };
}

const listManagedChanges = (json: Json, name: string): readonly Json[] =>
  withoutBarriers(arrayAt(json, name)).filter((change) => textAt(change, "mode") === "managed");

interface ChangeConversionContext extends PlanConversionInput {
  /** The `resource_drift` entries of the instances that the refresh found to be missing, keyed by address. */
  readonly gone: ReadonlyMap<string | undefined, Json>;
  readonly remainingHosts: ReadonlySet<string>;
}

/**
 * Lists the hosts on which each resource will still have an instance after the apply. Each entry is a resource address
 * and a host name, separated by a space.
 */
function findRemainingHosts(
  resources: readonly Json[],
  subjects: InstanceIdentityResolver,
): ReadonlySet<string> {
  const remaining = resources
    .filter((change) => toPlannedAction(readActions(change)) !== "delete")
    .map(readAddressParts);
  return new Set(remaining.map((parts) => `${getResourceAddress(parts)} ${subjects(parts).host}`));
}

function readAddressParts(change: Json) {
  const deposed = textAt(change, "deposed");
  const address = textAt(change, "address") ?? "";
  return {
    address,
    ...(deposed === undefined ? {} : { deposed }),
    type: textAt(change, "type") ?? "",
    name: textAt(change, "name") ?? "",
    key: keyAt(change, "index"),
  };
}

function buildPlannedChange(
  json: Json,
  engineAction: PlannedAction,
  context: ChangeConversionContext,
): PlannedChange {
  const parts = readAddressParts(json);
  const subject = context.subjects(parts);
  const { before, after: created } = decodeBeforeAndAfter(json, parts.type, context);
  const disabled = engineAction === "replace" ? findDisabledObject(json, before, created) : undefined;
  const [action, after] = disabled ? (["update", disabled] as const) : [engineAction, created];
  const order = readActions(json) === "create,delete" ? { createFirst: true } : {};
  const previous = textAt(json, "previous_address");
  const importing = readImportId(objectAt(objectAt(json, "change"), "importing"));
  return {
    ...parts,
    ...subject,
    ...(previous === undefined ? {} : { movedFrom: previous }),
    ...(importing === undefined ? {} : { importing }),
    ...context.log.differences(parts.type, before),
    decision: {
      ...order,
      ...maskSensitiveChanges(
        explainChange(
          {
            action,
            before,
            after,
            type: parts.type,
            reason: parts.deposed === undefined ? textAt(json, "action_reason") : "deposed",
            replacePaths: readReplacePaths(json),
          },
          {
            log: context.log,
            destroys: context.mode === "destroy",
            gone: explainMissingObject(context.gone.get(parts.address), after, parts.type, context),
            removalReason: (isStillConfigured) =>
              !isStillConfigured
                ? resourceRemovalReason(context.configured, parts.address)
                : instanceRemovalReason(
                    context.configured,
                    subject,
                    context.remainingHosts.has(`${getResourceAddress(parts)} ${subject.host}`),
                  ),
          },
        ),
        [before, after],
      ),
      ...(isForgotten(json) ? ({ keeps: "forgotten" } as const) : {}),
    },
    before,
    after,
  };
}

/** Returns the planned object of the update that a replacement stands for, if it only disables a step (rule L5). */
function findDisabledObject(json: Json, before: Value, after: Value): Value | undefined {
  const isDisabling = isSkipped(after) && jsonText(readReplacePaths(json)) === '[["when"]]';
  if (!isDisabling || textAt(json, "action_reason") !== "replace_because_cannot_update") return undefined;
  const updated = {
    id: getPath(before, at("id"))!,
    applied: boolValue(true),
    revision: unknownValue(stringType),
  };
  return Object.entries(updated).reduce(
    (object, [name, value]) => setPath(object, at(name), () => value),
    after,
  );
}

/**
 * Determines why the refresh did not find a resource that is in the state. Either the host's address has changed in the
 * configuration, or the object was deleted from the host. Returns undefined if the refresh found it.
 */
function explainMissingObject(
  gone: Json | undefined,
  after: Value,
  type: string,
  source: PlanConversionInput,
): Reason | undefined {
  if (gone === undefined) return undefined;
  const stored = unmarkDeep(decodeBeforeAndAfter(gone, type, source).before).value;
  const moved =
    !isNull(stored) && previousEndpoint(stored, getPath(unmarkDeep(after).value, at("ssh"))) !== undefined;
  return moved ? { kind: "config", paths: [at("ssh", "address")] } : { kind: "gone" };
}

/**
 * Hides sensitive values in the attribute diffs of a planned change. The provider cannot identify sensitive values, so
 * that information is taken from the OpenTofu or Terraform plan.
 */
function maskSensitiveChanges(decision: Decision, sides: readonly Value[]): Decision {
  if (decision.edits.length + decision.drift.length === 0) return decision;
  const marks = sides.flatMap((side) => unmarkDeep(side).paths);
  if (marks.length === 0) return decision;
  const hide = (change: PropertyChange): PropertyChange => {
    const hidden = marks.some(
      ({ path }) => isWithinPath(path, change.path) || isWithinPath(change.path, path),
    );
    if (!hidden) return change;
    return { ...change, before: sensitive(change.before), after: sensitive(change.after) };
  };
  return { ...decision, edits: decision.edits.map(hide), drift: decision.drift.map(hide) };
}

const sensitive = (value: Value | undefined): Value | undefined => value && withMark(value, "sensitive");

/** Converts a `resource_drift` entry to a change in a refresh-only plan. */
function buildDriftChange(json: Json, source: PlanConversionInput): PlannedChange {
  const parts = readAddressParts(json);
  const { before, after } = decodeBeforeAndAfter(json, parts.type, source);
  const gone = readActions(json) === "delete";
  const decision: Decision = {
    action: "none",
    reasons: [{ kind: gone ? "gone" : "drift" }],
    edits: [],
    drift: gone ? [] : findDifferences(unmarkDeep(before).value, unmarkDeep(after).value),
    requiresReplace: [],
  };
  return {
    ...parts,
    ...source.subjects(parts),
    ...source.log.differences(parts.type, after),
    decision: maskSensitiveChanges(decision, [before, after]),
    before,
    after,
  };
}

/** Returns a no-op change for every instance in the state that has not drifted. */
function buildUnchangedInstances(
  json: Json,
  drifted: readonly Json[],
  source: PlanConversionInput,
): readonly PlannedChange[] {
  const others = new Set(drifted.map((change) => textAt(change, "address")));
  return listModuleResources(objectAt(objectAt(objectAt(json, "prior_state"), "values"), "root_module"))
    .filter((stored) => textAt(stored, "mode") === "managed" && !others.has(textAt(stored, "address")))
    .map((stored) => {
      const parts = readAddressParts(stored);
      const values = fieldOf(stored, "values");
      const before = decodeObject(
        { known: values, sensitive: fieldOf(stored, "sensitive_values") },
        parts.type,
        source,
      );
      return { ...parts, ...source.subjects(parts), decision: noChangeDecision, before, after: before };
    });
}

function decodeBeforeAndAfter(
  json: Json,
  type: string,
  source: PlanConversionInput,
): { readonly before: Value; readonly after: Value } {
  const change = objectAt(json, "change");
  const before = decodeObject({ known: change.before, sensitive: change.before_sensitive }, type, source);
  // Decode the value only once for a no-op, because `before` and `after` are identical. Most changes in a large plan
  // are no-ops.
  if (readActions(json) === "no-op") return { before, after: before };
  return {
    before,
    after: decodeObject(
      { known: change.after, unknown: change.after_unknown, sensitive: change.after_sensitive },
      type,
      source,
    ),
  };
}

/**
 * Decodes the before or after value of a change. Attributes that would reveal a sensitive value, such as its digest,
 * are also marked as sensitive, because the engine does not mark them.
 */
function decodeObject(from: PlanValueWithMasks, type: string, { schema }: PlanConversionInput): Value {
  const resource = isConn3xType(type) ? schema.resources.get(type) : undefined;
  // The schemas of other providers are not available, so the type is inferred from the JSON.
  if (resource === undefined) return decodePlanValue(from, unknownSchema);
  const { value, paths } = unmarkDeep(normalizeLogin(decodePlanValue(from, schemaType(resource))));
  return markPaths(value, withDerivedMarks(resource, paths));
}

const readReplacePaths = (json: Json): readonly (readonly Json[])[] =>
  arrayAt(objectAt(json, "change"), "replace_paths").filter(isJsonArray);

function buildOutputChange(name: string, change: Json, plan: Json): OutputChange {
  const sensitive = fieldOf(change, "after_sensitive");
  const unknown = fieldOf(change, "after_unknown");
  const side = (
    known: Json | undefined,
    from: Omit<PlanValueWithMasks, "known">,
    type: Type,
  ): Value | undefined =>
    isAbsent(known) && from.unknown !== true ? undefined : decodePlanValue({ known, ...from }, type);
  const before = side(
    fieldOf(change, "before"),
    { sensitive: fieldOf(change, "before_sensitive") },
    readOutputType(name, objectAt(objectAt(plan, "prior_state"), "values")),
  );
  const after = side(
    fieldOf(change, "after"),
    { unknown, sensitive },
    readOutputType(name, objectAt(plan, "planned_values")),
  );
  const same = arrayAt(change, "actions").join() === "no-op";
  return { name, before, after: same ? before : after, sensitive: sensitive === true };
}

const isAbsent = (json: Json | undefined): boolean => json === undefined || json === null;

/** Returns the type that the plan records for an output, or the dynamic type if the output's value is unknown. */
function readOutputType(name: string, values: Json): Type {
  return typeFromJson(fieldOf(objectAt(objectAt(values, "outputs"), name), "type") ?? null) ?? dynamicType;
}

/**
 * Sorts changes in the same way as the embedded engine: deletions first, in reverse step order, followed by the other
 * changes in configuration order.
 */
function sortChanges(
  changes: readonly PlannedChange[],
  { resources }: ResourcesInDependencyOrder,
  json: Json,
): readonly PlannedChange[] {
  const isFetched = (change: PlannedChange): boolean =>
    change.circuit !== undefined && !isNull(change.after) && !resources.has(getResourceAddress(change));
  const [order, nameOf] = changes.some(isFetched)
    ? [readResourceOrder(json), (change: PlannedChange) => withoutModuleKeys(getResourceAddress(change))]
    : [[...resources.keys()], getResourceAddress];
  const positions = new Map(order.map((address, position) => [address, position]));
  const position = memoize((change: PlannedChange) => positions.get(nameOf(change)) ?? positions.size);
  const deletions = changes.filter(({ decision }) => decision.action === "delete");
  const others = changes.filter(({ decision }) => decision.action !== "delete");
  return [
    ...deletions.sort((a, b) => position(b) - position(a)),
    ...others.sort((a, b) => position(a) - position(b)),
  ];
}

/**
 * Derives the resource order from the `configuration` section of a JSON plan, which also covers remote modules.
 * Source: https://opentofu.org/docs/internals/json-format/#configuration-representation
 *
 * @returns the resource addresses without module instance keys, sorted by `depends_on` and grouped by module
 */
const readResourceOrder = (plan: Json): readonly string[] =>
  orderModuleResources(objectAt(objectAt(plan, "configuration"), "root_module"));

function orderModuleResources(module: Json): readonly string[] {
  const calls = new Map(
    Object.entries(objectAt(module, "module_calls")).map(([name, call]) => [`module.${name}`, call]),
  );
  const resources = arrayAt(module, "resources").map(
    (resource) => [textAt(resource, "address") ?? "", resource] as const,
  );
  const dependencies = new Map(
    [...resources, ...calls].map(([address, block]) => [address, arrayAt(block, "depends_on").map(String)]),
  );
  return sortTopologically(dependencies).names.flatMap((name) =>
    calls.has(name)
      ? orderModuleResources(objectAt(calls.get(name), "module")).map((inner) => `${name}.${inner}`)
      : [name],
  );
}

function readImportId(importing: ReturnType<typeof objectAt>): string | undefined {
  const identity = objectAt(importing, "identity");
  return Object.keys(identity).length === 0
    ? textAt(importing, "id")
    : formatIdentityImportId(JSON.parse(jsonText(identity)));
}
