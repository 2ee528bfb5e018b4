/**
 * @module Builds minimal plans and planned changes for tests.
 */

import type { InstancePlanAction } from "../../../revision/plan-decision.ts";
import { dynamicType } from "../../../values/type.ts";
import { nullValue } from "../../../values/value.ts";
import type { Plan, PlannedChange } from "../../plan.ts";

/** Builds a planned change for `conn3x_file.CIRCUIT__STEP["HOST"]`. */
export const fakeChange = (
  circuit: string,
  step: string,
  host: string,
  action: InstancePlanAction,
): PlannedChange => ({
  address: `conn3x_file.${circuit}__${step}["${host}"]`,
  type: "conn3x_file",
  name: `${circuit}__${step}`,
  key: host,
  circuit,
  member: step,
  role: "step",
  host,
  decision: { action, reasons: [], edits: [], drift: [], requiresReplace: [] },
  before: nullValue(dynamicType),
  after: nullValue(dynamicType),
});

export const fakePlan = (changes: readonly PlannedChange[], mode: Plan["mode"] = "normal"): Plan => ({
  mode,
  changes,
  outputs: [],
  diagnostics: [],
  stateChanged: false,
});
