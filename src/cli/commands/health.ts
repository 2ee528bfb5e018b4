/** @module Implements `conn3x health`, which lists the conditions that need attention on the hosts. */
import { surveyHealth } from "../../survey/index.ts";
import { isStateless } from "../ad-hoc/read-stored-steps.ts";
import { type SurveyOption, surveyHosts, surveyJson } from "../ad-hoc/survey-hosts.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import { healthMetrics } from "../health/health-metrics.ts";
import type { HealthOption } from "../health/health-options.ts";
import { HealthReport, type HealthSummary } from "../health/health-report.ts";
import { healthText } from "../health/health-text.ts";
import { checkDocumentOutput, reserveStdout, writeDocument } from "../terminal/report-output.ts";

/** The exit code is 2 if there is a finding, and otherwise 3 if a host or a source could not be read. */
export async function runHealth(context: CommandContext<SurveyOption | HealthOption>): Promise<ExitCode> {
  const { terminal, options } = context;
  const file = options.value("out");
  const refusal = checkDocumentOutput(options, file, "prometheus");
  if (refusal !== undefined) {
    terminal.report([refusal]);
    return 1;
  }
  const isMetrics = options.value("format") === "prometheus";
  const printsMetrics = isMetrics && file === undefined;
  const report = new HealthReport();
  const { coverage, diagnostics, hasStarted, isInterrupted, hasOtherErrors } = await surveyHosts(
    printsMetrics ? { ...context, terminal: reserveStdout(terminal, true) } : context,
    async (name, session, request) => report.add(name, await surveyHealth(session, request)),
  );
  const summary = report.summarize(coverage, isStateless(context) ? ["certificate"] : []);
  if (options.flag("json")) terminal.json(surveyJson(summary, diagnostics));
  else if (hasStarted && !printsMetrics) terminal.out(healthText(summary));
  const hasFailed = !hasStarted || isInterrupted || hasOtherErrors;
  const code = hasFailed ? 1 : getExitCode(summary);
  if (!isMetrics) return code;
  // The file is also replaced after an error, so that it does not keep reporting an earlier result.
  const metrics = healthMetrics(summary, context.engine.workspace(), hasFailed);
  return writeDocument(terminal, metrics, file, code, "metrics");
}

function getExitCode({ findings, unchecked, unread_hosts }: HealthSummary): ExitCode {
  if (findings.length > 0) return 2;
  return unchecked.length + unread_hosts.length > 0 ? 3 : 0;
}
