/** @module Prints the results of `conn3x test` as text, in the style of `tofu test`. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { sanitizeLine, wrapToString } from "../../diagnostics/terminal-text.ts";
import type { Plan } from "../../engine/index.ts";
import type { Leftovers, TestStatus } from "../../test-runner/index.ts";
import { renderPlan } from "../render/plan.ts";
import { createReporter } from "../terminal/diagnostic-reporter.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { formatSummary, getStatusWord, type TestView } from "./test-view.ts";

/** The number of leftovers of each type that are listed without `-verbose`. */
const maxListedLeftovers = 5;

/** @param isVerbose whether to print every plan and leftover, and to repeat a warning for each run that causes it */
export function createTextView(terminal: Terminal, isVerbose: boolean): TestView {
  const { colors, out } = terminal;
  const tints = { pass: colors.green, fail: colors.red, skip: colors.gray };
  let needsBlankLine = false;
  const printer: Pick<Terminal, "report"> = {
    report(diagnostics) {
      terminal.report(diagnostics);
      needsBlankLine ||= diagnostics.length > 0;
    },
  };
  const reportOnce = createReporter(printer);
  const printLine = (text: string): void => {
    out(`${needsBlankLine ? "\n" : ""}${text}\n`);
    needsBlankLine = false;
  };
  const printParagraph = (text: string): void => {
    out(`\n${text.replace(/^\n+/, "").trimEnd()}\n`);
    needsBlankLine = true;
  };
  const printStatus = (subject: string, status: TestStatus): void => {
    const word = getStatusWord(status);
    printLine(`${sanitizeLine(subject)}... ${tints[word](word)}`);
  };
  const formatPlan = (plan: Plan): string =>
    renderPlan(plan, { colors, width: terminal.width, format: "circuits", expand: true });
  const report = (diagnostics: readonly Diagnostic[]): void => {
    const isRepeated = ({ severity }: Diagnostic): boolean => isVerbose || severity === "error";
    reportOnce(diagnostics.filter((one) => !isRepeated(one)));
    createReporter(printer)(diagnostics.filter(isRepeated));
  };
  return {
    report,
    found: () => {},
    fileStarted: (path) => printLine(`${sanitizeLine(path)}... ${colors.gray("in progress")}`),
    runEnded(_path, { name, status, diagnostics, plan, secondPlan }) {
      printStatus(`  run "${name}"`, status);
      if (isVerbose && plan !== undefined) printParagraph(formatPlan(plan));
      report(diagnostics);
      if (secondPlan !== undefined) printParagraph(`The plan after the apply:\n${formatPlan(secondPlan)}`);
    },
    tearingDown: (path) => printLine(`${sanitizeLine(path)}... ${colors.gray("tearing down")}`),
    fileEnded({ path, status, diagnostics, leftovers, kept }) {
      report(diagnostics);
      for (const one of leftovers) printLine(formatLeftovers(one, isVerbose ? Infinity : maxListedLeftovers));
      for (const { host, enter, remove } of kept) {
        printLine(`  ${sanitizeLine(`Host ${host} was kept. To enter it, run: ${enter}`)}`);
        printLine(`  ${sanitizeLine(`To remove it, run: ${remove}`)}`);
      }
      printStatus(path, status);
    },
    suiteEnded(result) {
      report(result.diagnostics);
      if (result.unexercised.length > 0)
        printParagraph(
          wrapToString(`Not exercised by any run: ${result.unexercised.join(", ")}`, terminal.width),
        );
      if (result.files.length > 0)
        printParagraph(formatSummary(result, result.status === "pass" ? colors.green : colors.red));
    },
  };
}

function formatLeftovers({ host, files, packages, units, accounts }: Leftovers, limit: number): string {
  const rows = Object.entries({ files, packages, units, accounts })
    .filter(([, names]) => names.length > 0)
    .map(([type, names]) => {
      const more = names.length > limit ? ` and ${names.length - limit} more (see -verbose)` : "";
      return `    ${`${type}:`.padEnd(10)}${names.slice(0, limit).map(sanitizeLine).join(", ")}${more}`;
    });
  return [`  Left on ${sanitizeLine(host)} after the destroy:`, ...rows].join("\n");
}
