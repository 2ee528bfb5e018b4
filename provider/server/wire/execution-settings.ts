/** @module Reads the argument with which a compiled step reports its `retries`, `ignore_errors` and `sequential`. */
import { type ApplyRequest, type PlanRequest, readRetryPolicy } from "../../../src/core/index.ts";
import type { Diagnostic } from "../../../src/diagnostics/diagnostic.ts";
import { getFields } from "../../../src/values/nested-values.ts";
import { executionName } from "../../../src/values/schema/attribute-flags.ts";
import { isNull, nullValue, objectValue, type Value } from "../../../src/values/value.ts";

type ExecutionSettings = Pick<ApplyRequest, "retries"> & Pick<PlanRequest, "ignoresErrors" | "sequence">;

/** Removes the argument from a configuration, and returns its settings and the errors in them. */
export function extractExecutionSettings(
  config: Value,
): ExecutionSettings & { readonly config: Value; readonly problems: readonly Diagnostic[] } {
  const fields = getFields(config);
  const reported = fields?.get(executionName);
  if (fields === undefined || reported === undefined || isNull(reported)) return { config, problems: [] };
  const settings = getFields(reported) ?? new Map<string, Value>();
  const [ignores, sequence] = [settings.get("ignore_errors"), settings.get("sequence")?.data];
  const problems: Diagnostic[] = [];
  return {
    config: objectValue(new Map(fields).set(executionName, nullValue(reported.type))),
    problems,
    ignoresErrors: ignores !== undefined && !isNull(ignores) && ignores.data !== "false",
    ...(typeof sequence === "string" && { sequence }),
    ...(settings.has("attempts") && {
      retries: readRetryPolicy(
        (name) => settings.get(name),
        (_, error) => problems.push(error),
      ),
    }),
  };
}
