import { expect, test } from "vitest";
import { errorDiagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../../diagnostics/source.ts";
import { mergeErrorsAcrossHosts } from "./located-errors.ts";
import { isSameError } from "./same-error.ts";

const range = { file: new SourceFile("web.circuit.hcl", 'mode = "99"'), start: 7, end: 11 };
const invalidValueError = (host: string, detail = "Not octal.") =>
  errorDiagnostic("invalid-value", "Invalid value", detail, {
    host,
    range,
    address: `conn3x_file.web__x["${host}"]`,
  });

test("reports an error that affects several hosts once and lists the hosts", () => {
  expect(
    mergeErrorsAcrossHosts([invalidValueError("h3"), invalidValueError("h2"), invalidValueError("h4")]),
  ).toEqual([invalidValueError("h2", "Not octal.\n\nThe same problem occurs on 2 other hosts: h3, h4.")]);
});

test("does not merge errors that differ or that are not about a setting", () => {
  const all = [
    warningDiagnostic("test-problem", "Look", "Here."),
    errorDiagnostic("host-unreachable", "Host is unreachable", "No.", { host: "h1" }),
    invalidValueError("h2"),
    invalidValueError("h3", "Too long."),
  ];
  expect(mergeErrorsAcrossHosts(all)).toEqual(all);
});

test("matches an engine error by the Conn3x diagnostic code, regardless of the Conn3x summary", () => {
  const engineError = errorDiagnostic("test-problem", "Attempt to index null value", "");
  expect(isSameError(errorDiagnostic("null-index-access", "Any wording", "", { range }), engineError)).toBe(
    true,
  );
  expect(isSameError(errorDiagnostic("invalid-index", "Any wording", "", { range }), engineError)).toBe(
    false,
  );
});
