/** @module Implements `conn3x access`, which lists the routes to root on the hosts, or searches them for a key. */
import { surveyAccess } from "../../survey/index.ts";
import { type keyOption, parseFingerprints } from "../ad-hoc/key-option.ts";
import { type SurveyOption, surveyHosts, surveyJson } from "../ad-hoc/survey-hosts.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import { AccessReport, accessText } from "../render/access.ts";

/** The exit code is 2 if `-key` finds a key, and otherwise 3 if a host or a source could not be read. */
export async function runAccess(context: CommandContext<SurveyOption | typeof keyOption>): Promise<ExitCode> {
  const { terminal, options } = context;
  const fingerprints = options.list("key").flatMap(parseFingerprints);
  const isSearch = fingerprints.length > 0;
  const report = new AccessReport();
  const { coverage, diagnostics, hasStarted, isInterrupted, hasOtherErrors } = await surveyHosts(
    context,
    async (name, session, request) =>
      report.add(name, await surveyAccess(session, { ...request, fingerprints })),
  );
  const summary = report.summarize(coverage);
  if (options.flag("json")) terminal.json(surveyJson(summary, diagnostics));
  else if (hasStarted) terminal.out(accessText(summary, isSearch));
  if (!hasStarted || isInterrupted) return 1;
  if (isSearch && summary.routes.length > 0) return 2;
  if (hasOtherErrors) return 1;
  return summary.unread_hosts.length + summary.unlisted.length > 0 ? 3 : 0;
}
