import { expect, test } from "vitest";
import { errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { createHints } from "./hints.ts";

test("returns one hint for each explained code, and only for errors", () => {
  const diagnostics = [
    warningDiagnostic("host-unreachable", "Summary", "web1"),
    errorDiagnostic("host-unreachable", "Summary", "web1"),
    errorDiagnostic("host-unreachable", "Summary", "web2"),
    errorDiagnostic("missing-comma", "Summary", ""),
    errorDiagnostic("state-locked", "Summary", ""),
  ];
  expect(diagnostics.map(createHints())).toEqual([
    undefined,
    'Run "conn3x explain host-unreachable" for more information.',
    undefined,
    undefined,
    'Run "conn3x explain state-locked" for more information.',
  ]);
});
