/**
 * @module The error for a name that chooses nothing, with the nearest one that would.
 */
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { nearest } from "../../../diagnostics/nearest.ts";
import { compareText } from "../../../values/set-order.ts";

/** @param advice is given instead of the nearest name */
export function nothingNamed(what: string, name: string, known: Iterable<string>, advice = ""): Diagnostic {
  const all = [...new Set(known)].sort(compareText);
  const near = advice === "" ? nearest(name, all) : undefined;
  const listed = `${all.length > 0 && all.length <= 10 ? ` There are: ${all.join(", ")}.` : ""}${advice}`;
  return errorDiagnostic(
    "undeclared-reference",
    `There is no ${what} ${name}`,
    near === undefined
      ? `Neither the configuration nor the state has one.${listed}`
      : `Did you mean ${near}?${listed}`,
  );
}
