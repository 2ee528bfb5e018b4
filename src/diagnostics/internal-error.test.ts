import { expect, test } from "vitest";
import { errorDiagnostic } from "./diagnostic.ts";
import { getStackTrace, internalErrorDiagnostic } from "./internal-error.ts";

test("reports an internal error with its location and stack trace, but without its message", () => {
  const error = new TypeError("x is undefined");
  const diagnostic = internalErrorDiagnostic(error, "handling PlanResourceChange");
  expect(diagnostic).toMatchObject({ severity: "error", summary: "Internal error in Conn3x" });
  expect(diagnostic.detail).toMatch(
    /^An unexpected error stopped the operation while handling PlanResourceChange: TypeError at .*internal-error\.test\.ts:\d+:\d+\)?\. /,
  );
  expect(diagnostic.detail).not.toContain("x is undefined");
  expect(getStackTrace(diagnostic)).toMatch(/^TypeError\n +at .*internal-error\.test\.ts/);
});

test("reports only the type of a thrown non-error value, and returns no trace for ordinary diagnostics", () => {
  expect(getStackTrace(internalErrorDiagnostic("odd"))).toBe("string");
  expect(getStackTrace(errorDiagnostic("host-unreachable", "Host cannot be reached", ""))).toBeUndefined();
});
