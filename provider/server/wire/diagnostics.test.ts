import { expect, test } from "vitest";
import { errorDiagnostic } from "../../../src/diagnostics/diagnostic.ts";
import { toWireDiagnostics } from "./diagnostics.ts";

test("escapes CI logging commands in host output before sending a diagnostic to the engine", () => {
  const failure = errorDiagnostic(
    "test-problem",
    "Failed",
    "Output:\n  ::error::forged\nbefore ##[error]forged",
  );
  expect(toWireDiagnostics([failure])[0]!.detail).toBe(
    "Output:\n|   ::error::forged\nbefore ##\\[error]forged",
  );
});
