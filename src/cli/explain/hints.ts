/** @module Creates the hints that suggest running `conn3x explain` after an error. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { explainedCodes } from "./explained-codes.ts";

/**
 * Creates a function that returns the `conn3x explain CODE` hint for an error. Each hint is returned only once, and
 * only for codes that have an explanation.
 */
export function createHints(): (diagnostic: Diagnostic) => string | undefined {
  const remaining = new Set<string>(explainedCodes);
  return ({ severity, code }) =>
    severity === "error" && remaining.delete(code)
      ? `Run "conn3x explain ${code}" for more information.`
      : undefined;
}
