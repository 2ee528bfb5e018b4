/** @module Separates the argument that only this server reads from the configuration of a resource. */
import type { PlanRequest } from "../../../src/core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../src/diagnostics/diagnostic.ts";
import { getFields, type ResourceAttributesAndBlocks } from "../../../src/values/nested-values.ts";
import { at } from "../../../src/values/path.ts";
import { compilerMetadataName, retiredArguments } from "../../../src/values/schema/attribute-flags.ts";
import { isNull, nullValue, objectValue, type Value } from "../../../src/values/value.ts";
import { type ExecutionSettings, readExecutionSettings } from "./execution-settings.ts";
import { registerSensitiveValues } from "./sensitive-values.ts";

/** The parts of a request to the core that come from the configuration, and the errors in the argument. */
type ExtractedMetadata = Pick<PlanRequest, "config" | "sensitivePaths"> &
  ExecutionSettings & { readonly problems: readonly Diagnostic[] };

/** Removes the argument from a configuration, registers its secrets, and returns its settings. */
export function extractCompilerMetadata(config: Value): ExtractedMetadata {
  const fields = getFields(config);
  const metadata = fields?.get(compilerMetadataName);
  if (fields === undefined || metadata === undefined) return { config, problems: [] };
  if (isNull(metadata)) return { config, problems: rejectRetiredArguments(fields) };
  const parts = getFields(metadata);
  const marks = registerSensitiveValues(parts?.get("sensitive_values"), fields);
  const { problems, ...settings } = readExecutionSettings(parts?.get("execution"));
  return {
    config: objectValue(new Map(fields).set(compilerMetadataName, nullValue(metadata.type))),
    ...marks,
    ...settings,
    problems: [...rejectRetiredArguments(fields), ...problems],
  };
}

/** These arguments are not write-only, so the engine would print and store their secrets. An unknown value counts too. */
const rejectRetiredArguments = (fields: ResourceAttributesAndBlocks): readonly Diagnostic[] =>
  retiredArguments
    .filter((name) => !isNull(fields.get(name)!))
    .map((name) =>
      errorDiagnostic(
        "unsupported-argument",
        "Compiled files from an earlier version of Conn3x",
        `The argument "${name}" is no longer supported. Run "conn3x compile" again. If the file belongs to a downloaded module, upgrade to a version of the module that was compiled with this version of Conn3x.`,
        { attribute: at(name) },
      ),
    );
