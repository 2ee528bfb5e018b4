/** @module Reads the argument with which a compiled step reports the settings that are not part of its object, such as `retries`. */
import { type ApplyRequest, type PlanRequest, readRetryPolicy } from "../../../src/core/index.ts";
import type { Diagnostic } from "../../../src/diagnostics/diagnostic.ts";
import { getFields } from "../../../src/values/nested-values.ts";
import { executionName } from "../../../src/values/schema/attribute-flags.ts";
import { isNull, nullValue, objectValue, type Value } from "../../../src/values/value.ts";

type ExecutionSettings = Pick<ApplyRequest, "retries"> &
  Pick<PlanRequest, "ignoresErrors" | "sequence" | "servedHost" | "usedResults">;

/** Removes the argument from a configuration, and returns its settings and the errors in them. */
export function extractExecutionSettings(
  config: Value,
): ExecutionSettings & { readonly config: Value; readonly problems: readonly Diagnostic[] } {
  const fields = getFields(config);
  const reported = fields?.get(executionName);
  if (fields === undefined || reported === undefined || isNull(reported)) return { config, problems: [] };
  const settings = getFields(reported) ?? new Map<string, Value>();
  const [ignores, sequence] = [settings.get("ignore_errors"), settings.get("sequence")?.data];
  const key = settings.get("instance")?.data;
  const results = settings.get("used_results")?.data;
  const problems: Diagnostic[] = [];
  return {
    config: objectValue(new Map(fields).set(executionName, nullValue(reported.type))),
    problems,
    ignoresErrors: ignores !== undefined && !isNull(ignores) && ignores.data !== "false",
    ...(typeof sequence === "string" && { sequence }),
    ...(typeof key === "string" && { servedHost: key.split("/")[0]! }),
    ...(typeof results === "string" && { usedResults: results.split(" ") }),
    ...(settings.has("attempts") && {
      retries: readRetryPolicy(
        (name) => settings.get(name),
        (_, error) => problems.push(error),
      ),
    }),
  };
}
