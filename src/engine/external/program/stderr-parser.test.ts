import { expect, test } from "vitest";
import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { normaliseEngineMessage, parseEngineErrors } from "./stderr-parser.ts";

const fallback = errorDiagnostic("test-problem", "tofu failed", "tofu state rm ended with status 1.");

test("parses the summary and detail of an error with a frame and colours", () => {
  const stderr =
    "\u001b[31m╷\u001b[0m\n\u001b[31m│\u001b[0m \u001b[1m\u001b[31mError: \u001b[0mInvalid target address\n│ \n│ No matching objects found.\n│ Use another.\n╵\n";
  expect(parseEngineErrors(stderr, fallback)).toEqual([
    errorDiagnostic(
      "engine-diagnostic",
      "Invalid target address",
      "No matching objects found.\nUse another.",
    ),
  ]);
});

test("returns a separate diagnostic for each error", () => {
  const stderr = "╷\n│ Error: One\n│ \n│ first\n╵\n╷\n│ Error: Two\n╵\n";
  expect(parseEngineErrors(stderr, fallback)).toEqual([
    errorDiagnostic("engine-diagnostic", "One", "first"),
    errorDiagnostic("engine-diagnostic", "Two", ""),
  ]);
});

test("appends unstructured output to the fallback error, and returns the fallback unchanged if there is no output", () => {
  expect(parseEngineErrors("panic: no\n", fallback)).toEqual([
    errorDiagnostic("test-problem", "tofu failed", "tofu state rm ended with status 1.\n\npanic: no"),
  ]);
  expect(parseEngineErrors("", fallback)).toEqual([fallback]);
});

test("moves the extra lines of a multi-line summary to the detail", () => {
  expect(normaliseEngineMessage("cannot read it: 2 problems:\n\n- One: first\n- Two: second", "")).toEqual({
    summary: "cannot read it: 2 problems:",
    detail: "- One: first\n- Two: second",
  });
  expect(normaliseEngineMessage("One\nmore", "And why.")).toEqual({
    summary: "One",
    detail: "more\n\nAnd why.",
  });
});

test("removes the advice to use -lock=false, which Conn3x does not support", () => {
  const advice =
    'Resolve the issue above and try\nagain. For most commands, you can disable locking with the "-lock=false"\nflag, but this is not recommended.';
  const resolve = "Resolve the issue above and try\nagain.";
  expect(normaliseEngineMessage("Locked", advice)).toEqual({ summary: "Locked", detail: resolve });
  expect(
    parseEngineErrors(`╷\n│ Error: Locked\n│ \n│ ${advice.replaceAll("\n", "\n│ ")}\n╵\n`, fallback),
  ).toEqual([errorDiagnostic("engine-diagnostic", "Locked", resolve)]);
});

test("suggests -refresh=false for a dependency cycle between deletions of Conn3x resources", () => {
  const cycle =
    'Cycle: conn3x_command_action.web__purge["b"] (destroy), conn3x_file.web__last["b"] (destroy)';
  expect(normaliseEngineMessage(cycle, "").detail).toContain("-refresh=false");
  expect(normaliseEngineMessage("Cycle: local.a, local.b", "").detail).toBe("");
});

test("removes the second full stop from a template error and points to earlier lines", () => {
  const call = 'Call to function "templatefile" failed: t.tftpl:4,1-2:';
  const shown = (text: string) => normaliseEngineMessage("Error in function call", `${call} ${text}`).detail;
  expect(shown("Invalid expression; Expected an expression..")).toMatch(/an expression\.$/);
  expect(shown('Extra characters after interpolation expression; use "$${" instead of just "${"..')).toMatch(
    /just "\$\{"\. Check for an unclosed "\$\{", which may be on an earlier line of the template\.$/,
  );
});
