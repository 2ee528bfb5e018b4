/** @module Implements `conn3x access`, which lists the routes to root on the hosts, or searches them for a key. */
import { surveyAccess } from "../../survey/index.ts";
import type { AdHocOption } from "../ad-hoc/ad-hoc-options.ts";
import { type HostRunner, withHostRunner } from "../ad-hoc/host-runner.ts";
import { type keyOption, parseFingerprints } from "../ad-hoc/key-option.ts";
import { readStoredSteps } from "../ad-hoc/read-stored-steps.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { EngineOption, StateOption } from "../command-line/shared-options.ts";
import { nameHostFolders } from "../fetch/local-names.ts";
import { AccessReport, accessJson, accessText } from "../render/access.ts";

type AccessContext = CommandContext<AdHocOption | StateOption | EngineOption | typeof keyOption>;

/** The exit code is 2 if `-key` finds a key, and otherwise 3 if a host or a source could not be read. */
export async function runAccess(context: AccessContext): Promise<ExitCode> {
  const { terminal, options } = context;
  const fingerprints = options.list("key").flatMap(parseFingerprints);
  const isSearch = fingerprints.length > 0;
  const { value, diagnostics } = await withHostRunner(
    context,
    (runner) => surveyHosts(context, runner, fingerprints),
    { needsRoot: true },
  );
  const summary = (value?.report ?? new AccessReport([])).summarize();
  if (options.flag("json")) terminal.json(`${accessJson(summary, diagnostics)}\n`);
  else if (value !== undefined) terminal.out(accessText(summary, isSearch));
  if (value === undefined || value.isInterrupted) return 1;
  if (isSearch && summary.routes.length > 0) return 2;
  if (diagnostics.some(({ severity, host }) => severity === "error" && !value.failed.has(host))) return 1;
  return summary.unread_hosts.length + summary.unlisted.length > 0 ? 3 : 0;
}

/** Returns undefined if the state cannot be read. */
async function surveyHosts(context: AccessContext, runner: HostRunner, fingerprints: readonly string[]) {
  const { hosts, signal } = runner;
  const findSteps = await readStoredSteps(context, runner);
  if (findSteps === undefined) return undefined;
  const names = nameHostFolders(hosts);
  const report = new AccessReport([...names.values()]);
  const failed = new Set<string | undefined>();
  await runner.forEach(hosts, {
    async run(target, session) {
      const request = { host: target.host, instances: findSteps(target), fingerprints };
      report.add(names.get(target)!, await surveyAccess(session, request));
    },
    finished({ host }, failure) {
      if (failure !== undefined) failed.add(host);
    },
  });
  return { report, failed, isInterrupted: signal.aborted };
}
