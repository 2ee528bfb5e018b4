/** @module Implements `-format=markdown` and `-format=html`, which write a single report after the run has ended. */
import { accessSync, constants, statSync } from "node:fs";
import { dirname } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { escapeCiCommands } from "../../diagnostics/terminal-text.ts";
import { replaceFile } from "../../platform/files/replace-file.ts";
import type { ExitCode } from "../command.ts";
import type { BooleanOptionSpec, ParsedOptions, SingleValueOptionSpec } from "../command-line/option.ts";
import { reportMarkdown } from "../render/markdown/report-markdown.ts";
import { diagnosticText, failureReport, plainStyle, type RunReport } from "../render/report.ts";
import type { Terminal } from "./terminal.ts";

type ReportFormatOptions = ParsedOptions<
  SingleValueOptionSpec<"format"> | SingleValueOptionSpec<"out"> | BooleanOptionSpec<"json">
>;

/**
 * A function that registers a callback to build the Markdown or HTML report. Each call replaces the previous callback.
 * The callback runs only if the user requested a report.
 */
export type ReportBuilderRegistrar = (report: () => RunReport) => void;

interface ReportOutputContext {
  readonly terminal: Terminal;
  readonly options: ReportFormatOptions;
  /**
   * Whether the run applies changes. If so, the plan, the prompt and the progress are also displayed during the run.
   */
  readonly acts?: boolean;
  /** Whether `-out` names the file of a saved plan. */
  readonly saves?: boolean;
}

/**
 * Runs a command and then writes its Markdown or HTML report, if one was requested. The report is written even if the
 * command fails.
 * @param run the command. If the report goes to standard output, the terminal that `run` receives does not write there.
 * @returns the exit code of `run`, or 1 if the report cannot be written
 */
export async function withDocument(
  { terminal, options, acts = false, saves = false }: ReportOutputContext,
  run: (terminal: Terminal, publish: ReportBuilderRegistrar) => Promise<ExitCode>,
): Promise<ExitCode> {
  const format = options.value("format");
  const file = saves ? undefined : options.value("out");
  const refusal = checkDocumentOutput(options, file);
  if (refusal !== undefined) return reportFailure(terminal, refusal);
  if (!isDocument(format)) return run(terminal, () => {});
  const diagnostics: Diagnostic[] = [];
  const shown = file === undefined ? reserveStdout(terminal, acts) : terminal;
  let report = failureReport;
  const code = await run(collectDiagnostics(shown, diagnostics), (latest) => {
    report = latest;
  });
  const text =
    format === "html"
      ? (await import("../render/html/report-html.ts")).reportHtml(report(), diagnostics, new Date())
      : escapeCiCommands(reportMarkdown(report(), diagnostics));
  return writeDocument(terminal, text, file, code);
}

/**
 * Returns an error if the options for a report conflict, or if its file is not writable.
 * @param fileFormat the format to suggest for `-out`
 */
export const checkDocumentOutput = (
  options: ReportFormatOptions,
  file: string | undefined,
  fileFormat: "html" | "prometheus" = "html",
): Diagnostic | undefined =>
  checkDocumentOptions(options, file, fileFormat) ?? (file === undefined ? undefined : checkWritable(file));

/** Writes a report to a file or to standard output. Returns `code`, or 1 if the file cannot be written. */
export async function writeDocument(
  terminal: Terminal,
  text: string,
  file: string | undefined,
  code: ExitCode,
  content: "HTML report" | "metrics" = "HTML report",
): Promise<ExitCode> {
  if (file === undefined) {
    terminal.data(text);
    return code;
  }
  try {
    await replaceFile(file, text);
  } catch (error) {
    return reportFailure(terminal, writeFailedError(file, systemErrorSentence(error)));
  }
  terminal.out(`\nSaved the ${content} to ${file}.\n`);
  return code;
}

export const isDocument = (format: string | undefined): boolean => format === "markdown" || format === "html";

function reportFailure(terminal: Terminal, problem: Diagnostic): ExitCode {
  terminal.report([problem]);
  return 1;
}

function checkDocumentOptions(
  options: ReportFormatOptions,
  file: string | undefined,
  fileFormat: string,
): Diagnostic | undefined {
  const format = options.value("format");
  const isMetrics = format === "prometheus";
  if ((isDocument(format) || isMetrics) && options.flag("json"))
    return errorDiagnostic(
      "conflicting-options",
      "Conflicting options",
      `-json and -format=${format} cannot be used together. Remove one of them.`,
    );
  if (file === undefined || format === "html" || isMetrics) return undefined;
  return errorDiagnostic(
    "out-requires-html-format",
    `Option -out requires -format=${fileFormat}`,
    `For this command, -out sets the file name of a report. The selected format is written to standard output. Add -format=${fileFormat}, or run conn3x plan -out=FILE to save a plan.`,
  );
}

/**
 * Returns an error if the report file is not writable. This is checked up front, because the report of an apply cannot
 * be regenerated afterwards.
 */
function checkWritable(file: string): Diagnostic | undefined {
  try {
    const stats = statSync(file || ".", { throwIfNoEntry: false });
    if (stats?.isDirectory())
      return writeFailedError(file, "the path is a directory. Pass a file name to -out.");
    accessSync(stats?.isFile() === false ? file : dirname(file), constants.W_OK);
    return undefined;
  } catch (error) {
    return writeFailedError(file, systemErrorSentence(error));
  }
}

const writeFailedError = (file: string, reason: string): Diagnostic =>
  errorDiagnostic("report-write-failed", "Failed to write report", `${file}: ${reason}`);

const collectDiagnostics = (terminal: Terminal, all: Diagnostic[]): Terminal => ({
  ...terminal,
  report(diagnostics) {
    for (const diagnostic of diagnostics) all.push(diagnostic);
    terminal.report(diagnostics);
  },
});

/**
 * Wraps a terminal so that only the report is written to standard output. Normal output is redirected to standard error
 * during an apply and discarded for read-only commands. Errors still go to standard error.
 */
export function reserveStdout(terminal: Terminal, acts: boolean): Terminal {
  const out = acts ? terminal.err : () => {};
  return {
    ...terminal,
    colors: plainStyle.colors,
    live: false,
    out,
    report(diagnostics) {
      for (const diagnostic of diagnostics) {
        if (diagnostic.severity === "error") terminal.report([diagnostic]);
        else out(`\n${diagnosticText(diagnostic)}\n`);
      }
    },
    prompt(question, signal) {
      out(question);
      return terminal.prompt("", signal);
    },
  };
}
