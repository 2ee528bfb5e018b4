import { expect, test } from "vitest";
import { errorDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { toWireDiagnostics } from "./diagnostics.ts";

test("host output in a diagnostic reaches the engine without CI logging commands", () => {
  const failure = errorDiagnostic(
    "test-problem",
    "Failed",
    "Output:\n  ::error::forged\nbefore ##[error]forged",
  );
  expect(toWireDiagnostics([failure])[0]!.detail).toBe(
    "Output:\n|   ::error::forged\nbefore ##\\[error]forged",
  );
});
