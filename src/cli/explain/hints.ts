/** @module Creates the hints that suggest running `conn3x explain` after an error. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { explainedCodes } from "./explained-codes.ts";

/** Creates a function that returns a hint for the first error with each explained code, and otherwise undefined. */
export function createHints(): (diagnostic: Diagnostic) => string | undefined {
  const remaining = new Set<string>(explainedCodes);
  return ({ severity, code }) =>
    severity === "error" && remaining.delete(code)
      ? `Run "conn3x explain ${code}" for more information.`
      : undefined;
}
