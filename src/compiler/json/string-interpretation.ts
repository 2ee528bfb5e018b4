/**
 * @module Defines how OpenTofu's JSON syntax interprets a string, which depends on the block type and argument name.
 *
 * Source: OpenTofu's "JSON Configuration Syntax"; HCL JSON Syntax Specification.
 */

/**
 * How a JSON string is interpreted: as expression source (`reference`), literal text (`static`) or a template
 * (`evaluated`).
 */
export type JsonStringInterpretation = "reference" | "static" | "evaluated";

/** The arguments that contain references or type constraints, keyed by block type. */
const referenceArguments: Readonly<Record<string, readonly string[]>> = {
  circuit: ["depends_on"],
  step: ["depends_on"],
  maintenance: ["watch"],
  dynamic: ["iterator"],
  resource: ["depends_on", "provider"],
  data: ["depends_on", "provider"],
  ephemeral: ["depends_on", "provider"],
  module: ["depends_on", "providers"],
  output: ["depends_on"],
  lifecycle: ["ignore_changes", "replace_triggered_by"],
  moved: ["from", "to"],
  removed: ["from"],
  import: ["to", "provider"],
  variable: ["type"],
  state: ["method"],
  plan: ["method"],
  fallback: ["method"],
};

/** The arguments whose JSON strings are literal text rather than templates, keyed by block type. */
const staticArguments: Readonly<Record<string, readonly string[]>> = {
  variable: ["default", "description", "deprecated"],
  output: ["description", "deprecated"],
};

/** The block types in which every JSON string is literal text rather than a template. */
const staticBlocks: readonly string[] = ["terraform", "tofu", "required_providers", "backend", "cloud"];

/** Returns how JSON strings are interpreted in the named argument of a block type. */
export function getAttributeForm(block: string, name: string): JsonStringInterpretation {
  if (referenceArguments[block]?.includes(name)) return "reference";
  return staticBlocks.includes(block) || staticArguments[block]?.includes(name) ? "static" : "evaluated";
}
