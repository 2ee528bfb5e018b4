/**
 * @module Asserts the rules that OpenTofu Core enforces on provider responses. The codes refer to docs/dev/provider-rules.md: E
 * for plans, A for the final plan during apply, and R for apply results.
 */
import { expect } from "vitest";
import type { PlanResponse } from "../../core/index.ts";
import type { InstancePlanAction } from "../../revision/plan-decision.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { encodeMsgpack } from "../../values/msgpack/msgpack.ts";
import { getPath, isElements, isWhollyKnown } from "../../values/nested-values.ts";
import { formatPath, type Path } from "../../values/path.ts";
import { writeOnlySettings } from "../../values/schema/attribute-flags.ts";
import { type BlockSchema, type ResourceSchema, schemaType } from "../../values/schema/schema.ts";
import { typeEquals } from "../../values/type.ts";
import { isNull, isUnknown, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";

export type PlanResponseFields = Pick<PlanResponse, "planned" | "requiresReplace" | "decision">;

const fields = (value: Value) => value.data as ReadonlyMap<string, Value>;

export function checkPlan(
  schema: ResourceSchema,
  config: Value,
  prior: Value,
  response: PlanResponseFields,
): void {
  const { planned, requiresReplace, decision } = response;
  expect(isNull(planned), "E6, E9: the plan must be null if and only if the configuration is null").toBe(
    isNull(config),
  );
  for (const path of requiresReplace) {
    const [before, after] = [getPath(prior, path), getPath(planned, path)];
    const differs = before !== undefined && after !== undefined && !valuesEqual(before, after);
    expect(
      differs,
      `E10: ${formatPath(path)} can force replacement only if it exists and its value changes`,
    ).toBe(true);
  }
  expect(decision.action, "E11: the action must match the prior and planned values").toBe(
    deriveAction(prior, planned, requiresReplace),
  );
  if (isNull(planned)) return;
  checkType(schema, planned, "E8: the plan must conform to the schema");
  checkBlock(schema, config, prior, planned);
}

/** Returns the action that OpenTofu Core derives from the prior and planned values (rule E11). */
export function deriveAction(
  prior: Value,
  planned: Value,
  requiresReplace: readonly Path[],
): InstancePlanAction {
  if (isNull(planned)) return isNull(prior) ? "none" : "delete";
  if (isNull(prior)) return "create";
  if (valuesEqual(prior, planned)) return "none";
  const forced = requiresReplace.some((path) => {
    const [before, after] = [getPath(prior, path), getPath(planned, path)];
    return before === undefined || after === undefined || !valuesEqual(before, after);
  });
  return forced ? "replace" : "update";
}

function checkBlock(schema: BlockSchema, config: Value, prior: Value, planned: Value): void {
  for (const [name, attribute] of Object.entries(schema.attributes)) {
    const configured = fields(config).get(name)!;
    const before = isNull(prior) ? undefined : fields(prior).get(name);
    const after = fields(planned).get(name);
    expect(after, `E8: ${name} must be present`).toBeDefined();
    if (attribute.type.kind !== "dynamic")
      expect(typeEquals(after!.type, attribute.type), `E8: ${name} must have its declared type`).toBe(true);
    if (attribute.writeOnly !== undefined) {
      expect(isNull(after!), `E5: ${name} is write-only and must be null in the plan`).toBe(true);
    } else if (!isNull(configured)) {
      const asBefore = before !== undefined && !isNull(before) && valuesEqual(after!, before);
      const asIs = asBefore || valuesEqual(after!, configured);
      expect(asIs, `E1: ${name} must equal its configured or prior value`).toBe(true);
    } else if (!attribute.computed) expect(isNull(after!), `E4: ${name} must stay unset`).toBe(true);
  }
  for (const [name, inner] of Object.entries(schema.blocks)) {
    const [configured, block] = [fields(config).get(name)!, fields(planned).get(name)];
    expect(block, `E8: block ${name} must be present`).toBeDefined();
    expect(isNull(block!), `E7: block ${name} must match the configuration`).toBe(isNull(configured));
    if (isNull(configured)) continue;
    if (inner.repeated) {
      expect(valuesEqual(block!, configured), `E7: the ${name} blocks must match the configuration`).toBe(
        true,
      );
      continue;
    }
    const before = isNull(prior) ? prior : fields(prior).get(name)!;
    checkBlock(inner, configured, before, block!);
  }
}

/**
 * Asserts that the final plan, which is created during apply when all values are known, is consistent with the initial
 * plan.
 */
export function checkSecondPlan(first: PlanResponseFields, second: PlanResponseFields): void {
  const was = first.decision.action;
  const stays = was === "update" ? ["update", "none"] : [was];
  expect(
    stays,
    "A1: the final plan must have the same action as the first plan, except that an update may become a no-op",
  ).toContain(second.decision.action);
  expect(
    isNull(second.planned),
    "A1: the final plan must be null if and only if the first plan is null",
  ).toBe(isNull(first.planned));
  checkKnownValuesUnchanged(
    first.planned,
    second.planned,
    "A2: known values must match the first plan",
    "A2: elements must match the first plan",
  );
}

export function checkResult(schema: ResourceSchema, planned: Value, state: Value): void {
  expect(isNull(state), "R3: the state must be null after a delete and an object otherwise").toBe(
    isNull(planned),
  );
  checkStoredState(schema, state);
  checkKnownValuesUnchanged(
    planned,
    state,
    "R1: known values must match the plan",
    "R4: elements must match the plan",
  );
}

/** Asserts that an object returned by an apply or a refresh is valid for storing in the state. */
export function checkStoredState(schema: ResourceSchema, state: Value): void {
  if (isNull(state)) return;
  expect(isWhollyKnown(state), "R2: the state must not contain unknown values").toBe(true);
  checkType(schema, state, "R: the state must conform to the schema");
  for (const { name } of writeOnlySettings(schema))
    expect(isNull(fields(state).get(name)!), `R5: ${name} is write-only and must be null in the state`).toBe(
      true,
    );
}

/** Asserts recursively that known values are unchanged. Values that were unknown may become any value (rule A3). */
function checkKnownValuesUnchanged(
  before: Value,
  after: Value,
  equal: string,
  elements: string,
  path: Path = [],
): void {
  if (isUnknown(before) || isNull(before)) {
    if (!isUnknown(before) || path.length === 0)
      expect(isNull(after), `${equal}: ${formatPath(path)}`).toBe(isNull(before));
    return;
  }
  const here = path.length === 0 ? "the object" : formatPath(path);
  if (isElements(before.data)) {
    const now = isElements(after.data) ? after.data : [];
    expect(now.length, `${elements}: ${here}`).toBe(before.data.length);
    for (const [index, element] of before.data.entries())
      checkKnownValuesUnchanged(element, now[index]!, equal, elements, [...path, { index }]);
  } else if (isEntries(before.data)) {
    const now: ReadonlyMap<string, Value> = isEntries(after.data) ? after.data : new Map();
    expect([...now.keys()].sort(), `${elements}: ${here}`).toEqual([...before.data.keys()].sort());
    for (const [name, entry] of before.data)
      checkKnownValuesUnchanged(entry, now.get(name)!, equal, elements, [...path, { attribute: name }]);
  } else expect(valuesEqual(after, before), `${equal}: ${here}`).toBe(true);
}

const checkType = (schema: ResourceSchema, value: Value, rule: string): void =>
  expect(() => encodeMsgpack(value, schemaType(schema)), rule).not.toThrow();
