/**
 * @module Prints the results of `conn3x test` as JSON lines.
 * Source: the output of `tofu test -json` in OpenTofu 1.11. The types `test_leftovers`, `test_kept_host` and
 * `test_unexercised` are additions. A plan is printed as the lines of `plan -json`, which contain no secrets.
 */
import { version } from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Plan } from "../../engine/index.ts";
import { plainJson } from "../../engine/json/index.ts";
import { createUrnResolver } from "../../values/urn.ts";
import { createLineFormatter, type JsonLineFormatter } from "../json/ui-line.ts";
import { formatDiagnosticLine, formatVersionLine } from "../json/ui-lines.ts";
import { formatPlanLines } from "../json/ui-plan-lines.ts";
import { formatCount } from "../render/format-count.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { countRuns, formatSummary, getStatusWord, type TestView } from "./test-view.ts";

const line = createLineFormatter(() => new Date());

/** Returns a formatter that adds the same fields, such as `@testfile`, to each line. */
function withFields(fields: Readonly<Record<string, string>>): JsonLineFormatter {
  const serialized = Object.fromEntries(
    Object.entries(fields).map(([name, text]) => [name, plainJson(text)]),
  );
  return (level, message, type, rest) => line(level, message, type, { ...serialized, ...rest });
}

/** Prints the version line, and returns the view. With `isVerbose`, the view prints the plan of each run. */
export function openJsonView(terminal: Terminal, isVerbose: boolean): TestView {
  const print = (format: JsonLineFormatter, message: string, type: string, data: unknown): void =>
    terminal.json(format("info", message, type, { [type]: plainJson(data) }));
  const report = (diagnostics: readonly Diagnostic[], format = line): void => {
    for (const diagnostic of diagnostics) terminal.json(formatDiagnosticLine(diagnostic, format));
  };
  const printPlan = (plan: Plan, fields: Readonly<Record<string, string>>): void =>
    terminal.json(formatPlanLines(plan, withFields(fields), createUrnResolver()));
  terminal.json(formatVersionLine(version, line));
  return {
    report,
    found(files) {
      const runs = [...files.values()].flat().length;
      const message = `Found ${formatCount(files.size, "file")} and ${formatCount(runs, "run block")}`;
      print(line, message, "test_abstract", Object.fromEntries(files));
    },
    fileStarted: () => {},
    runEnded(path, { name, status, diagnostics, plan, secondPlan }) {
      const fields = { "@testfile": path, "@testrun": name };
      const format = withFields(fields);
      print(format, `  "${name}"... ${getStatusWord(status)}`, "test_run", { path, run: name, status });
      if (isVerbose && plan !== undefined) printPlan(plan, { ...fields, "@testplan": "first" });
      report(diagnostics, format);
      if (secondPlan !== undefined) printPlan(secondPlan, { ...fields, "@testplan": "second" });
    },
    tearingDown: () => {},
    fileEnded({ path, status, diagnostics, leftovers, kept }) {
      const format = withFields({ "@testfile": path });
      report(diagnostics, format);
      for (const one of leftovers)
        print(format, `Left on ${one.host} after the destroy`, "test_leftovers", one);
      for (const one of kept) print(format, `Host ${one.host} was kept`, "test_kept_host", one);
      print(format, `${path}... ${getStatusWord(status)}`, "test_file", { path, status });
    },
    suiteEnded(result) {
      const { status, diagnostics, unexercised, files } = result;
      report(diagnostics);
      if (unexercised.length > 0)
        print(line, `Not exercised by any run: ${unexercised.join(", ")}`, "test_unexercised", unexercised);
      const counts = countRuns(files.flatMap(({ runs }) => runs));
      print(line, formatSummary(result), "test_summary", { status, ...counts });
    },
  };
}
