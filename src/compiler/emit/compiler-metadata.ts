/** @module Builds the write-only argument that passes a step's execution settings and sensitive values to the provider. */
import type { Attribute, Expression } from "../../lang/hcl/syntax-tree.ts";
import { compilerMetadataName } from "../../values/schema/attribute-flags.ts";
import type { SensitivityTest } from "../check/may-be-sensitive.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import { isGuardedStep, type Resource } from "../model.ts";
import { buildExecutionSettings } from "./execution-settings.ts";
import { buildSensitiveValues } from "./sensitive-values.ts";

/** Builds the argument for a step or handler. Returns undefined if there is nothing to pass. */
export function buildCompilerMetadata(
  resource: Resource,
  mayBeSensitive: SensitivityTest,
): Attribute | undefined {
  // With the start of the step's own range, the argument would receive the step's comments.
  const build = buildAt({ ...resource.range, start: resource.range.end });
  const execution = buildExecutionSettings(resource, build);
  const sensitiveValues = buildSensitiveValues(resource, mayBeSensitive, build);
  if (execution === undefined && sensitiveValues === undefined) return undefined;
  // The settings of a skipped step may be invalid. Otherwise, the setting itself reports the error.
  // Each part has its own `try`, which makes its whole result unknown if any element is.
  const guard = (value: Expression): Expression =>
    isGuardedStep(resource) ? build.call("try", value, build.nullValue()) : value;
  return build.attribute(
    compilerMetadataName,
    build.object({
      ...(execution && { execution: guard(execution) }),
      ...(sensitiveValues && { sensitive_values: guard(sensitiveValues) }),
    }),
  );
}
