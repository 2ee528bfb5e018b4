import { expect, onTestFinished, test } from "vitest";
import { toWireDiagnostics } from "../../../../provider/server/wire/diagnostics.ts";
import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { parseTestConfiguration } from "../../testing/configuration.ts";
import { createSubjectResolver } from "../plan/instance-identities.ts";
import { createDiagnosticReader } from "../program/diagnostics.ts";
import { recordDiagnosticCodes } from "./diagnostic-codes.ts";

function startReader() {
  const configuration = parseTestConfiguration("");
  const codes = recordDiagnosticCodes();
  onTestFinished(codes.stop);
  return {
    codes,
    read: createDiagnosticReader(configuration, createSubjectResolver(configuration), {
      findUnsentFields: codes.find,
    }),
  };
}

test("restores the code of a provider's diagnostic from the text that was sent", () => {
  const { read } = startReader();
  const problem = errorDiagnostic("invalid-value", "Invalid value", "The value 7 is too large.");
  const [sent] = toWireDiagnostics([{ ...problem, withoutValues: "The value is too large." }]);
  expect(read({ severity: "error", summary: sent!.summary, detail: sent!.detail }).code).toBe(
    "invalid-value",
  );
});

test("gives the engine's own diagnostics a fixed code, even if the provider used the same summary", () => {
  const { read } = startReader();
  toWireDiagnostics([errorDiagnostic("invalid-value", "Invalid value", "From the provider.")]);
  const own = read({ severity: "error", summary: "Invalid value", detail: "From the engine." });
  expect(own.code).toBe("engine-diagnostic");
});

test("records nothing after it is stopped", () => {
  const { codes } = startReader();
  codes.stop();
  toWireDiagnostics([errorDiagnostic("invalid-value", "Invalid value", "Late.")]);
  expect(codes.find("Invalid value", "Late.")).toBeUndefined();
});

test("restores the short reason of a failed operation", () => {
  const { read } = startReader();
  const shortReason = "could not install it: status 1";
  toWireDiagnostics([{ ...errorDiagnostic("operation-failed", "Failed", "Any text."), shortReason }]);
  expect(read({ severity: "error", summary: "Failed", detail: "Any text." })).toMatchObject({ shortReason });
});
