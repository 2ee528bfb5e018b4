/**
 * @module Reads the metadata in an external engine's JSON plan: variable values, check results, the timestamp and the
 * stored instances.
 * Source: https://opentofu.org/docs/internals/json-format/#plan-representation
 */

import type { Configuration } from "../../../compiler/index.ts";
import type { JsonSelection } from "../../../values/json/json-text.ts";
import type { Json, JsonObject } from "../../../values/json/json-tree.ts";
import { arrayAt, fieldOf, numberAt, objectAt, textAt } from "../../../values/json/json-tree.ts";
import { withMark } from "../../../values/marks.ts";
import { dynamicType } from "../../../values/type.ts";
import { decodePlanValue, listModuleResources } from "../../json/plan-values.ts";
import type { Plan, PriorInstanceMetadata } from "../../plan.ts";
import {
  type AggregateCheckResult,
  type CheckResult,
  checkKinds,
  checkStatuses,
} from "../../state/check-results.ts";

const storedInstanceFields: JsonSelection = {
  address: true,
  mode: true,
  type: true,
  name: true,
  index: true,
  deposed_key: true,
  schema_version: true,
  tainted: true,
  depends_on: "shared",
};

const selectModuleFields = (resource: JsonSelection): JsonSelection => {
  const module: { resources: JsonSelection; child_modules?: JsonSelection } = { resources: resource };
  // Modules can be nested to any depth, so apply the same field list recursively to `child_modules`.
  module.child_modules = module as JsonSelection;
  return module as JsonSelection;
};

/**
 * Makes the JSON parser skip a field if the resource change is a no-op. This saves time on large plans, in which
 * most changes are no-ops whose `after` fields duplicate their `before` fields.
 */
const selectUnlessNoOp = (change: JsonObject): true | undefined =>
  joinActions(change) === "no-op" ? undefined : true;

/** The fields that determine the order of resources. The expressions make up the rest of the configuration. */
const configuredModuleFields: JsonSelection = {
  resources: { address: true, depends_on: true },
  module_calls: { "*": { depends_on: true, module: () => configuredModuleFields } },
};

const changeFields: JsonSelection = {
  address: true,
  previous_address: true,
  mode: true,
  type: true,
  name: true,
  index: true,
  deposed: true,
  action_reason: true,
  change: {
    actions: true,
    before: { "*": true, ssh: "shared" },
    after: selectUnlessNoOp,
    after_unknown: selectUnlessNoOp,
    before_sensitive: true,
    after_sensitive: selectUnlessNoOp,
    replace_paths: true,
    importing: true,
  },
};

/**
 * Returns the fields to parse from a JSON plan. The other fields are skipped for speed, because plans for many hosts
 * are large and mostly redundant.
 *
 * @param mode the planning mode. A refresh-only plan also needs the attribute values from the prior state.
 */
export const selectPlanFields = (mode: Plan["mode"]): JsonSelection => ({
  format_version: true,
  timestamp: true,
  variables: true,
  planned_values: { outputs: true },
  resource_drift: changeFields,
  resource_changes: changeFields,
  output_changes: true,
  checks: true,
  configuration: { root_module: configuredModuleFields },
  prior_state: {
    values: {
      outputs: true,
      root_module: selectModuleFields(mode === "refresh-only" ? true : storedInstanceFields),
    },
  },
});

/** Returns the actions of a `change` object as a comma-separated string, such as `no-op` or `delete,create`. */
export const joinActions = (change: JsonObject): string => arrayAt(change, "actions").join();

/**
 * Reads the values of the root module's variables from a JSON plan. The plan does not flag sensitive values, so they
 * are marked according to their declarations.
 */
export function readVariables(
  json: Json,
  { variables }: Pick<Configuration, "variables">,
): Pick<Plan, "variables"> {
  const entries = Object.entries(objectAt(json, "variables")).flatMap(([name, variable]) => {
    const declared = variables.get(name);
    // For an ephemeral variable, the plan contains the default instead of the actual value.
    if (declared?.ephemeral === true) return [];
    const value = decodePlanValue({ known: fieldOf(variable, "value") ?? null }, dynamicType);
    return [[name, declared?.sensitive === true ? withMark(value, "sensitive") : value] as const];
  });
  return entries.length === 0 ? {} : { variables: new Map(entries) };
}

/** Reads the results of checks and variable validations from a JSON plan, for every module instance. */
export function readChecks(json: Json): Pick<Plan, "checks"> {
  const checks = arrayAt(json, "checks").flatMap((check): readonly AggregateCheckResult[] => {
    const reported = textAt(objectAt(check, "address"), "kind");
    const kind = checkKinds.find((one) => one === reported);
    if (kind === undefined) return [];
    const instances = arrayAt(check, "instances").map(
      (instance): CheckResult => ({
        kind,
        ...readCheckResult(instance),
        messages: arrayAt(instance, "problems").flatMap((problem) => textAt(problem, "message") ?? []),
      }),
    );
    return [{ kind, ...readCheckResult(check), instances }];
  });
  return checks.length === 0 ? {} : { checks };
}

const readCheckResult = (json: Json): Pick<CheckResult, "address" | "status"> => ({
  address: textAt(objectAt(json, "address"), "to_display") ?? "",
  status: checkStatuses.find((one) => one === textAt(json, "status")) ?? "unknown",
});

/** Returns the addresses of the data sources whose reads are deferred until apply. */
export function readDeferredReads(json: Json): Pick<Plan, "deferredReads"> {
  const deferredReads = arrayAt(json, "resource_changes")
    .filter((change) => joinActions(objectAt(change, "change")) === "read")
    .flatMap((change) => textAt(change, "address") ?? []);
  return deferredReads.length === 0 ? {} : { deferredReads };
}

/** Reads the time at which a JSON plan was created. */
export function readPlanTime(json: Json): Pick<Plan, "planTime"> {
  const time = new Date(textAt(json, "timestamp") ?? "");
  return Number.isNaN(time.getTime()) ? {} : { planTime: time };
}

/**
 * Extracts the schema version, taint status and dependencies of each instance from the `prior_state` of a JSON plan.
 * The result is keyed by address and excludes deposed objects.
 */
export function readPriorInstances(json: Json): ReadonlyMap<string, PriorInstanceMetadata> {
  const stored = listModuleResources(
    objectAt(objectAt(objectAt(json, "prior_state"), "values"), "root_module"),
  );
  return new Map(
    stored
      .filter((resource) => textAt(resource, "deposed_key") === undefined)
      .map((resource) => [
        textAt(resource, "address") ?? "",
        {
          schemaVersion: numberAt(resource, "schema_version") ?? 0,
          tainted: fieldOf(resource, "tainted") === true,
          dependencies: arrayAt(resource, "depends_on").filter((address) => typeof address === "string"),
        },
      ]),
  );
}
