/** @module Builds the top-level `conn3x` object of a JSON plan, which describes the run as a whole. */

import { type Configuration, literalString } from "../../compiler/index.ts";
import { providerSchema, trustSettings } from "../../core/index.ts";
import { isSecretName } from "../../diagnostics/source-masking.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { containsAnyMark } from "../../values/marks.ts";
import { once } from "../../values/memoize.ts";
import { getPath, isElements } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isNull, objectValue, stringValue } from "../../values/value.ts";
import { encryptsState } from "../encryption/encrypts-state.ts";
import { createRootEvaluator } from "../inspect/static-evaluation.ts";
import type { Plan } from "../plan.ts";
import { exactJson } from "./exact-json.ts";
import { getProviderLogin } from "./resource-declarations.ts";
import type { JsonObject, Snapshot } from "./snapshot.ts";

export const runData = (plan: Plan, configuration: Configuration): Omit<Snapshot["conn3x"], "left_out"> => ({
  mode: plan.mode,
  hosts: countHosts(plan),
  rollouts: plan.rollouts ?? [],
  ssh: evaluateLoginDefaults(plan, configuration),
  state_encrypted: encryptsState(configuration),
  sensitive_outputs: [...configuration.outputs]
    .filter(([, { sensitive }]) => sensitive)
    .map(([name]) => name),
});

/**
 * Counts the distinct hosts in a plan. Plain `resource` blocks do not have a host name, so their SSH address is used
 * instead.
 */
function countHosts({ changes, leftOut = [], coverage }: Plan): number {
  const names = [...changes, ...leftOut].map(
    ({ host, before, after }) => host ?? getPath(isNull(after) ? before : after, at("ssh", "address"))?.data,
  );
  return Math.max(coverage?.hosts.all ?? 0, new Set(names.filter((name) => typeof name === "string")).size);
}

/**
 * Evaluates the provider's `ssh` block for the JSON plan. Passwords and keys must never be written to the plan, so any
 * value that could contain one is omitted.
 */
function evaluateLoginDefaults(plan: Plan, configuration: Configuration): JsonObject {
  const written = [...getProviderLogin(configuration)].filter(([name]) => !isSecretName(name));
  // Creating an evaluator loads all hosts again, which literal strings do not need.
  const getEvaluator = once(() =>
    createRootEvaluator({ configuration, variables: [], provider: { schema: providerSchema } }, plan),
  );
  const plain = written
    .map(([name, expression]) => {
      const text = literalString(expression);
      return [name, text === undefined ? getEvaluator()(expression).value : stringValue(text)] as const;
    })
    .filter(([, value]) => !containsAnyMark(value))
    .filter(([name, { data }]) => trustSettings.includes(name) || !(isElements(data) || isEntries(data)));
  return JSON.parse(exactJson(objectValue(new Map(plain))));
}
