/**
 * @module Defines the interface for built-in analyzer rules. The rule reference in the documentation is generated from
 * its fields.
 */
import type { ObjectEntries } from "valibot";
import type { Rule } from "../analyzer.ts";

export interface BuiltInRule extends Rule {
  readonly severity: "error" | "warning";
  readonly help: string;
  /** Returns the schemas of the `analyzer` arguments that the rule reads. It is a function so that valibot loads late. */
  readonly settings?: () => ObjectEntries;
  /** An HCL example that violates the rule, and its corrected version. The tests check both. */
  readonly example?: { readonly wrong: string; readonly right: string };
}

/**
 * Formats an HCL `step` block for the example in a rule's documentation.
 *
 * @param stepArgument an optional step-level argument, such as `notify = [...]`
 */
export function exampleStep(
  name: string,
  kind: string,
  settings: Readonly<Record<string, string>>,
  stepArgument?: string,
): string {
  const width = Math.max(...Object.keys(settings).map(({ length }) => length));
  const lines = Object.entries(settings).map(([key, value]) => `    ${key.padEnd(width)} = ${value}\n`);
  return `step "${name}" {\n  ${kind} {\n${lines.join("")}  }\n${stepArgument === undefined ? "" : `  ${stepArgument}\n`}}\n`;
}
