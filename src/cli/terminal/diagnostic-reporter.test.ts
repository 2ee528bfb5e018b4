import { describe, expect, it } from "vitest";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { createReporter, type DiagnosticReporterOptions, foldWarnings } from "./diagnostic-reporter.ts";

const unreachableWarning = (host: string) =>
  warningDiagnostic("host-unreachable", "Host is unreachable", `${host} refused.`, { host });

describe("createReporter", () => {
  it("shows a diagnostic only once if it is reported repeatedly", () => {
    const shown: Diagnostic[] = [];
    const report = createReporter({ report: (diagnostics) => void shown.push(...diagnostics) });
    report([errorDiagnostic("test-problem", "E", "x", { host: "a" })]);
    report([
      errorDiagnostic("test-problem", "E", "x", { host: "a" }),
      errorDiagnostic("test-problem", "E", "x", { host: "b" }),
    ]);
    expect(shown.map(({ host }) => host)).toEqual(["a", "b"]);
  });

  it("reports a host error once per host, or once per instance if each is set", () => {
    const lost = (address: string) =>
      errorDiagnostic("test-problem", "Host lost", "web1 is gone.", { address, host: "web1" });
    const all = [lost("a"), lost("b"), { ...lost("c"), attribute: [{ attribute: "path" }] }];
    const getReportedAddresses = (options: DiagnosticReporterOptions): readonly unknown[] => {
      const shown: Diagnostic[] = [];
      createReporter({ report: (diagnostics) => void shown.push(...diagnostics) }, options)(all);
      return shown.map(({ address }) => address);
    };
    expect(getReportedAddresses({})).toEqual(["a", "c"]);
    expect(getReportedAddresses({ each: true })).toEqual(["a", "b", "c"]);
  });

  it("omits the details of warnings but not of errors in compact mode", () => {
    const shown: Diagnostic[] = [];
    const report = createReporter(
      { report: (diagnostics) => void shown.push(...diagnostics) },
      { compact: true },
    );
    const range = { file: new SourceFile("main.tf", "a = b"), start: 0, end: 5 };
    report([
      { ...unreachableWarning("a"), range },
      unreachableWarning("b"),
      errorDiagnostic("test-problem", "E", "x", { range }),
    ]);
    expect(shown).toEqual([
      { ...unreachableWarning("a"), detail: 'The same problem occurs on host "b".' },
      errorDiagnostic("test-problem", "E", "x", { range }),
    ]);
  });
});

describe("foldWarnings", () => {
  it("lists the hosts that have a different cause separately", () => {
    const settings = (host: string, detail: string) =>
      warningDiagnostic("invalid-login-settings", "Invalid login settings", detail, { host });
    const [folded, ...more] = foldWarnings([
      settings("c", "192.0.2.3: ./ssh_config line 3: no such keyword.\nMore about it."),
      settings("b", "192.0.2.2: the key /k cannot be read.\nMore about it."),
      settings("a", "192.0.2.1: the key /k cannot be read.\nMore about it."),
      settings("d", "d.example.com: the key /k cannot be read.\nMore about it."),
      settings("e", "192.0.2.5: the key /other cannot be read.\nMore about it."),
    ]);
    expect(more).toEqual([]);
    expect(folded).toEqual(
      settings(
        "a",
        `192.0.2.1: the key /k cannot be read.
More about it.

The same problem occurs on 2 other hosts: b, d.

On other hosts:
    c: 192.0.2.3: ./ssh_config line 3: no such keyword.
    e: 192.0.2.5: the key /other cannot be read.`,
      ),
    );
  });

  it("merges the same warning from several hosts into one", () => {
    expect(
      foldWarnings([
        unreachableWarning("a"),
        warningDiagnostic("test-problem", "Other", ""),
        unreachableWarning("b"),
        unreachableWarning("c"),
      ]),
    ).toEqual([
      { ...unreachableWarning("a"), detail: "a refused.\n\nThe same problem occurs on 2 other hosts: b, c." },
      warningDiagnostic("test-problem", "Other", ""),
    ]);
  });

  it("truncates a long list of hosts and counts the remainder", () => {
    const [folded] = foldWarnings(Array.from({ length: 24 }, (_, i) => unreachableWarning(`h${i + 10}`)));
    expect(folded?.detail).toMatch(
      /^h10 refused\.\n\nThe same problem occurs on 23 other hosts: h11, .*, h30 and 3 more\.$/,
    );
  });

  it("sorts hosts by name, regardless of the order and location of their warnings", () => {
    const file = new SourceFile("main.tf", "a = b\nc = d\n");
    const warningAt = (host: string, start: number) => ({
      ...unreachableWarning(host),
      range: { file, start, end: start + 1 },
    });
    expect(foldWarnings([warningAt("c", 0), warningAt("a", 6), warningAt("b", 0)])).toEqual([
      { ...warningAt("a", 6), detail: "a refused.\n\nThe same problem occurs on 2 other hosts: b, c." },
    ]);
  });

  it("does not merge warnings about different problems on different hosts", () => {
    const unread = (host: string, path: string) =>
      warningDiagnostic("host-read-failed", "Cannot be read on the host", `${path} is below a file.`, {
        host,
      });
    const warnings = [unread("a", "/x"), unread("b", "/y")];
    expect(foldWarnings(warnings)).toEqual(warnings);
    expect(foldWarnings([unread("a", "/x"), unread("b", "/x")])).toEqual([
      { ...unread("a", "/x"), detail: '/x is below a file.\n\nThe same problem occurs on host "b".' },
    ]);
  });

  it("keeps errors separate and removes a duplicate warning for the same host", () => {
    const errors = [
      errorDiagnostic("test-problem", "E", "", { host: "a" }),
      errorDiagnostic("test-problem", "E", "", { host: "b" }),
    ];
    expect(foldWarnings(errors)).toEqual(errors);
    expect(foldWarnings([unreachableWarning("a"), unreachableWarning("a")])).toEqual([
      unreachableWarning("a"),
    ]);
  });
});

it("merges failed reads of one step across hosts, but not those of different steps", () => {
  const failed = (step: string, host: string) =>
    warningDiagnostic("host-read-failed", "Failed to read from the host", "command could not be checked.", {
      host,
      stepName: `web / ${step} on ${host}`,
    });
  const folded = foldWarnings([failed("a", "web1"), failed("a", "web2"), failed("b", "web1")]);
  expect(folded.map(({ stepName }) => stepName)).toEqual(["web / a on web1", "web / b on web1"]);
});
