/**
 * @module Rejects ephemeral values in places where they would end up in the state or plan, including instance keys.
 * OpenTofu and Terraform have the same restrictions.
 */
import type { Configuration, OutputBlock } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import type { Value } from "../../../values/value.ts";

export const ephemeralValueError = (detail: string, range: SourceRange): Diagnostic =>
  errorDiagnostic("ephemeral-value-not-allowed", "Ephemeral value not allowed", detail, { range });

/** Returns the values of the root module's non-ephemeral variables, which are safe to store in a plan. */
export const storableVariables = ({
  evalContext,
  configuration,
}: DeclaredVariableValues): ReadonlyMap<string, Value> =>
  new Map(
    [...evalContext.variables].filter(([name]) => configuration.variables.get(name)?.ephemeral !== true),
  );

/** The variable declarations and values that are needed to filter out ephemeral variables. */
interface DeclaredVariableValues {
  readonly configuration: Pick<Configuration, "variables">;
  readonly evalContext: { readonly variables: ReadonlyMap<string, Value> };
}

/**
 * Returns the error for an output that is derived from an ephemeral value. `remedy` is a sentence that explains how to
 * fix it.
 */
export const ephemeralOutputError = ({ name, expression }: OutputBlock, remedy: string): Diagnostic =>
  ephemeralValueError(`Output "${name}" is derived from an ephemeral value. ${remedy}`, expression);
