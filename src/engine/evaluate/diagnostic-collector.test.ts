import { expect, test } from "vitest";
import { errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { at } from "../../values/path.ts";
import { DiagnosticCollector } from "./diagnostic-collector.ts";

const range = { file: new SourceFile("main.tf", "a = b"), start: 0, end: 5 };

test("reports a problem that affects many hosts once and lists the hosts", () => {
  const problems = new DiagnosticCollector();
  for (const host of ["h1", "h2", "h1", "h3", "h4", "h5"]) {
    problems.report(
      errorDiagnostic("test-problem", "No such package", "It is not there.", {
        range,
        host,
        address: `x["${host}"]`,
      }),
    );
  }
  expect(problems.all).toHaveLength(1);
  expect(problems.all[0]).toMatchObject({
    host: "h1",
    detail: "It is not there.\n\nThe same problem occurs on 4 other hosts: h2, h3, h4, h5.",
  });
});

test("lists hosts in alphabetical order, regardless of which responded first", () => {
  const problems = new DiagnosticCollector();
  for (const host of ["h3", "h1", "h4", "h2"]) {
    problems.report(
      warningDiagnostic("test-problem", "No such package", "It is not there.", { range, host }),
    );
  }
  expect(problems.all).toEqual([
    warningDiagnostic(
      "test-problem",
      "No such package",
      "It is not there.\n\nThe same problem occurs on 3 other hosts: h2, h3, h4.",
      {
        range,
        host: "h1",
      },
    ),
  ]);
});

test("distinguishes problems without a source range by host and address", () => {
  const problems = new DiagnosticCollector();
  for (const host of ["h1", "h2", "h1"])
    problems.report(warningDiagnostic("test-problem", "Down", "It is down.", { host }));
  expect(problems.all.map(({ host }) => host)).toEqual(["h1", "h2"]);
  expect(problems.failed).toBe(false);
});

test("reports a host-level problem once, even if several instances encounter it", () => {
  const problems = new DiagnosticCollector();
  for (const start of [0, 2, 4]) {
    for (const host of ["h1", "h2"]) {
      problems.report(
        warningDiagnostic("test-problem", "Down", `${host} is down.`, {
          range: { ...range, start },
          host,
          address: `x${start}`,
        }),
      );
    }
  }
  expect(problems.all.map(({ detail }) => detail)).toEqual(["h1 is down.", "h2 is down."]);
});

test("reports the same error separately for two source locations", () => {
  const problems = new DiagnosticCollector();
  for (const start of [0, 2]) {
    for (const host of ["h1", "h2"]) {
      problems.report(
        errorDiagnostic("test-problem", "Bad path", "Not absolute.", {
          range: { ...range, start },
          host,
          attribute: at("path"),
        }),
      );
    }
  }
  expect(problems.all.map(({ detail }) => detail)).toEqual([
    'Not absolute.\n\nThe same problem occurs on host "h2".',
    'Not absolute.\n\nThe same problem occurs on host "h2".',
  ]);
});

test("treats a different location, message or severity as a separate problem", () => {
  const problems = new DiagnosticCollector();
  problems.report(errorDiagnostic("test-problem", "A", "B", { range }));
  expect(problems.report(errorDiagnostic("test-problem", "A", "B", { range }))).toBe(false);
  expect(problems.report(errorDiagnostic("test-problem", "A", "B", { range: { ...range, end: 4 } }))).toBe(
    true,
  );
  expect(problems.report(errorDiagnostic("test-problem", "A", "C", { range }))).toBe(true);
  expect(problems.report(warningDiagnostic("test-problem", "A", "B", { range }))).toBe(true);
  expect(problems.failed).toBe(true);
});
