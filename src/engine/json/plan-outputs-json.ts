/**
 * @module Formats the outputs of a plan for OpenTofu's JSON format.
 * Source: https://opentofu.org/docs/internals/json-format/#plan-representation
 */

import { typeToJson } from "../../values/json/json.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { isUnknown, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import type { OutputChange } from "../plan.ts";
import { exactJson, objectJson, plainJson } from "./exact-json.ts";
import { unknownMask } from "./value-mask.ts";

type PlannedOutputChanges = readonly OutputChange[];

/**
 * Formats the `output_changes` field of a plan.
 *
 * @param shown copies of the outputs with masked secrets, whose values are written instead of the original ones
 */
export const outputChangesJson = (outputs: PlannedOutputChanges, shown = outputs): string =>
  objectJson(
    Object.fromEntries(outputs.map((output, index) => [output.name, changeJson(output, shown[index]!)])),
  );

/** Formats the planned output values. Returns undefined if no outputs are planned. */
export const plannedOutputsJson = (outputs: PlannedOutputChanges): string | undefined =>
  outputMapJson(outputs, ({ after, sensitive }) => after && outputJson(after, sensitive));

/** Formats the output values of the prior state. Returns undefined if the state has no outputs. */
export const priorOutputsJson = (outputs: PlannedOutputChanges): string | undefined =>
  outputMapJson(outputs, ({ before, sensitive }) => before && outputJson(before, sensitive));

function outputMapJson(
  outputs: PlannedOutputChanges,
  json: (output: OutputChange) => string | undefined,
): string | undefined {
  const texts = outputs.flatMap((output) => {
    const text = json(output);
    return text === undefined ? [] : [[output.name, text] as const];
  });
  return texts.length === 0 ? undefined : objectJson(Object.fromEntries(texts));
}

const outputJson = (value: Value, sensitive: boolean): string =>
  objectJson({
    sensitive: String(sensitive),
    type: isWhollyKnown(value) ? plainJson(typeToJson(value.type)) : undefined,
    value: isWhollyKnown(value) ? exactJson(value) : undefined,
  });

/** Formats the change to one output. Sensitivity always applies to the whole output value. */
function changeJson(output: OutputChange, { before, after, sensitive }: OutputChange): string {
  return objectJson({
    actions: plainJson([getOutputAction(output.before, output.after)]),
    before: exactJson(before),
    after: after !== undefined && isUnknown(after) ? undefined : exactJson(after),
    after_unknown: after === undefined || isWhollyKnown(after) ? "false" : plainJson(unknownMask(after)),
    before_sensitive: String(sensitive),
    after_sensitive: String(sensitive),
  });
}

function getOutputAction(before: Value | undefined, after: Value | undefined): string {
  if (before === undefined) return "create";
  if (after === undefined) return "delete";
  return before === after || valuesEqual(before, after) ? "no-op" : "update";
}
