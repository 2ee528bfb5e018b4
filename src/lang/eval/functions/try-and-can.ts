/** @module Implements `try` and `can`, which catch errors in their arguments. */
import { type Diagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import { marksDeep, withMarks } from "../../../values/marks.ts";
import { isWhollyKnown } from "../../../values/nested-values.ts";
import { boolType } from "../../../values/type.ts";
import { boolValue, unknownValue, type Value } from "../../../values/value.ts";
import { dynamicUnknown } from "../evaluator.ts";
import { type FunctionError, functionError, type LazyFunction } from "../function-definition.ts";

function formatDiagnostic({ summary, detail, range }: Diagnostic): string {
  const location = range === undefined ? "" : ` (at ${range.file.name}:${range.file.lineOf(range.start)})`;
  return `- ${summary}${location}\n  ${detail}`;
}

/**
 * Returns the result of `try` for an argument that contains unknown values. Even the result's type is unknown, because
 * the argument may still fail during apply and the fallback may have a different type.
 */
const unknownTryResult = (value: Value): Value => withMarks(dynamicUnknown, marksDeep(value));

export const errorFunctions: readonly LazyFunction[] = [
  {
    name: "try",
    callLazily: (args): Value | FunctionError => {
      if (args.length === 0) return functionError("at least one argument is required");
      const problems: string[] = [];
      for (const argument of args) {
        const { value, diagnostics } = argument();
        if (!hasErrors(diagnostics)) return isWhollyKnown(value) ? value : unknownTryResult(value);
        problems.push(...diagnostics.map(formatDiagnostic));
      }
      return functionError(
        `no expression succeeded:\n${problems.join("\n")}\nAt least one expression must produce a successful result`,
      );
    },
  },
  {
    name: "can",
    callLazily: (args) => {
      const [argument] = args;
      if (argument === undefined || args.length > 1) return functionError("exactly one argument is required");
      const { value, diagnostics } = argument();
      if (hasErrors(diagnostics)) return boolValue(false);
      return isWhollyKnown(value) ? boolValue(true) : withMarks(unknownValue(boolType), marksDeep(value));
    },
  },
];
