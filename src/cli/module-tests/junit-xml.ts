/**
 * @module Formats the results of `conn3x test` as JUnit XML, with a suite for each file and a case for each run.
 * Source: the output of `terraform test -junit-xml` in Terraform 1.15.
 */
import pico from "picocolors";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { renderDiagnostic } from "../../diagnostics/render.ts";
import { sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { RunResult, SuiteResult } from "../../test-runner/index.ts";
import { renderPlan } from "../render/plan.ts";
import { countRuns } from "./test-view.ts";

const plain = { colors: pico.createColors(false), width: 100 };

export function formatJunitXml({ files, diagnostics }: SuiteResult): string {
  const suites = files.map((file) =>
    formatSuite(file.path, file.seconds, [...file.runs, ...toErrorCase(file.diagnostics)]),
  );
  if (hasErrors(diagnostics)) suites.push(formatSuite("conn3x test", 0, toErrorCase(diagnostics)));
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites>\n${suites.join("")}</testsuites>\n`;
}

/** Turns the errors outside the runs into a case of their own, because CI systems count only cases. */
const toErrorCase = (diagnostics: readonly Diagnostic[]): readonly RunResult[] =>
  hasErrors(diagnostics) ? [{ name: "(set-up and teardown)", status: "error", seconds: 0, diagnostics }] : [];

function formatSuite(path: string, seconds: number, runs: readonly RunResult[]): string {
  const { failed, errored, skipped } = countRuns(runs);
  const counts = `tests="${runs.length}" skipped="${skipped}" failures="${failed}" errors="${errored}"`;
  const cases = runs.map(
    (run) =>
      `    <testcase name="${escapeXml(run.name)}" classname="${escapeXml(path)}" time="${run.seconds.toFixed(3)}">${formatOutcome(run)}</testcase>\n`,
  );
  return `  <testsuite name="${escapeXml(path)}" ${counts} time="${seconds.toFixed(3)}">\n${cases.join("")}  </testsuite>\n`;
}

function formatOutcome({ status, diagnostics, secondPlan }: RunResult): string {
  if (status === "pass") return "";
  if (status === "skip") return "<skipped/>";
  const element = status === "fail" ? "failure" : "error";
  const errors = diagnostics.filter(({ severity }) => severity === "error");
  const details = errors.map((error) => renderDiagnostic(error, plain));
  if (secondPlan !== undefined)
    details.push(renderPlan(secondPlan, { ...plain, format: "circuits", expand: true }));
  return `<${element} message="${escapeXml(errors[0]?.summary ?? "")}">${escapeXml(details.join(""))}</${element}>`;
}

const entities: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;" };

/** Escapes markup, and replaces the characters that XML cannot represent. Source: XML 1.0, section 2.2. */
const escapeXml = (text: string): string =>
  sanitizeText(text).replace(/[&<>"\ufffe\uffff]/g, (character) => entities[character] ?? "\ufffd");
