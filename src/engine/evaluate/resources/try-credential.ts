/** @module Implements the embedded engine's form of the `try` calls that the compiler puts in `circuit_credentials`. */
import { rewriteExpression, tryCredentialFunction } from "../../../compiler/index.ts";
import { type DiagnosticCallback, hasErrors } from "../../../diagnostics/diagnostic.ts";
import { dynamicUnknown } from "../../../lang/eval/evaluator.ts";
import { type FunctionDefinition, isFunctionError } from "../../../lang/eval/function-definition.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";

/** Replaces the generated `try` calls in an expression with their calls of {@link tryCredentialFunction}. */
export const toTryCredentialCalls = (expression: Expression): Expression =>
  rewriteExpression(expression, (node) =>
    node.kind === "meant" && node.meaning.kind === "call" && node.meaning.name === tryCredentialFunction
      ? toTryCredentialCalls(node.meaning)
      : undefined,
  );

/**
 * Returns a function table that also contains {@link tryCredentialFunction}. That function differs from `try` in two
 * ways. A failed decryption yields an unknown value instead of the fallback. A partly unknown result keeps its known
 * parts, so one unreadable secret does not affect the other entries.
 *
 * @param report receives the errors of the failed decryptions
 */
export function withTryCredential(
  functions: ReadonlyMap<string, FunctionDefinition>,
  report: DiagnosticCallback,
): ReadonlyMap<string, FunctionDefinition> {
  const table = new Map(functions);
  let failures = 0;
  for (const [name, definition] of functions) {
    // The compiler copies no credential that calls a provider function other than those that decrypt.
    if (!name.startsWith("provider::") || !("call" in definition)) continue;
    table.set(name, {
      ...definition,
      call(args) {
        const result = definition.call(args);
        if (isFunctionError(result)) failures++;
        return result;
      },
    });
  }
  return table.set(tryCredentialFunction, {
    name: tryCredentialFunction,
    callLazily([expression, fallback]) {
      const earlierFailures = failures;
      const { value, diagnostics } = expression!();
      if (!hasErrors(diagnostics)) return value;
      if (failures === earlierFailures) return fallback!().value;
      for (const diagnostic of diagnostics) report(diagnostic);
      return dynamicUnknown;
    },
  });
}
