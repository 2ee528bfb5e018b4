import { expect, test } from "vitest";
import { errorDiagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../../diagnostics/source.ts";
import { withHostsFolded } from "./located-errors.ts";
import { isSameError } from "./same-error.ts";

const range = { file: new SourceFile("web.circuit.hcl", 'mode = "99"'), start: 7, end: 11 };
const invalid = (host: string, detail = "Not octal.") =>
  errorDiagnostic("invalid-value", "Invalid value", detail, {
    host,
    range,
    address: `conn3x_file.web__x["${host}"]`,
  });

test("reports an error that affects several hosts once and lists the hosts", () => {
  expect(withHostsFolded([invalid("h3"), invalid("h2"), invalid("h4")])).toEqual([
    invalid("h2", "Not octal.\n\nThis also affects 2 more hosts: h3, h4."),
  ]);
});

test("does not merge errors that differ or that are not about a setting", () => {
  const all = [
    warningDiagnostic("test-problem", "Look", "Here."),
    errorDiagnostic("host-unreachable", "Host is unreachable", "No.", { host: "h1" }),
    invalid("h2"),
    invalid("h3", "Too long."),
  ];
  expect(withHostsFolded(all)).toEqual(all);
});

test("matches an engine error by the Conn3x diagnostic code, regardless of the Conn3x summary", () => {
  const theirs = errorDiagnostic("test-problem", "Attempt to index null value", "");
  expect(isSameError(errorDiagnostic("null-index-access", "Any wording", "", { range }), theirs)).toBe(true);
  expect(isSameError(errorDiagnostic("invalid-index", "Any wording", "", { range }), theirs)).toBe(false);
});
