/** @module Implements `conn3x drift`, which reports changes that were made on the hosts since the last apply. */

import { type Diagnostic, hasErrors, revealDetail } from "../../diagnostics/diagnostic.ts";
import { type DiagnosticJson, diagnosticJson } from "../../diagnostics/json.ts";
import type { Plan, PlannedChange, Project } from "../../engine/index.ts";
import { getPendingWork } from "../../revision/plan-decision.ts";
import { listUnaccepted } from "../../survey/report/host-findings.ts";
import { formatPath } from "../../values/path.ts";
import { createUrnResolver, type UrnResolver } from "../../values/urn.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type {
  driftDisplayOptions,
  EngineOption,
  FleetOption,
  HostConnectionOption,
  json,
  keepGoing,
  StateOption,
  showPrivate,
  showSensitive,
  TargetingOption,
} from "../command-line/shared-options.ts";
import type { UnmanagedOption } from "../command-line/unmanaged-options.ts";
import { readConfiguration } from "../configuration/configuration.ts";
import { getFleetOptions, getSelectionNames, toProject } from "../engine-requests.ts";
import { readMaintenanceWarnings } from "../history/open-maintenance-store.ts";
import { recordDrift, summarizeCheck } from "../history/record-drift.ts";
import { warn } from "../history/with-history.ts";
import { toRedactedJson } from "../json/value-json.ts";
import {
  type DriftedInstance,
  findDriftedInstances,
  findPendingInstances,
  renderDrift,
} from "../render/drift.ts";
import { planReport } from "../render/report.ts";
import { toUnmanagedJson } from "../render/unmanaged.ts";
import { wereAllHostsReached } from "../render/unrefreshed-hosts.ts";
import { createWarningHandler, preparePoolOptions, withSessions } from "../ssh-sessions.ts";
import { createReporter } from "../terminal/diagnostic-reporter.ts";
import { concealVariables } from "../terminal/host-log.ts";
import { type ReportBuilderRegistrar, withDocument } from "../terminal/report-output.ts";
import { revealPlan } from "../terminal/reveal-plan.ts";
import { hasWebhook } from "../webhook/watch-run.ts";
import { acceptSurveys, prepareSurvey } from "./drift-baseline.ts";

type DriftOption =
  | StateOption
  | EngineOption
  | FleetOption
  | HostConnectionOption
  | TargetingOption
  | UnmanagedOption
  | typeof json
  | typeof keepGoing
  | typeof showPrivate
  | typeof showSensitive
  | (typeof driftDisplayOptions)[number];

/**
 * Runs `conn3x drift`. The exit code is 0 if there is no drift, 1 for an error, 2 for drift, pending work or unmanaged
 * objects, and 3 if nothing was found but a host could not be read.
 */
export async function runDrift(context: CommandContext<DriftOption>): Promise<ExitCode> {
  let check: FinishedCheck | "interrupted" | undefined;
  const code = await withDocument(context, (terminal, publish) =>
    showDrift({ ...context, terminal }, publish, (ended) => {
      check = ended;
    }),
  );
  if (!hasWebhook() || check === "interrupted") return code;
  const { notifyCheck, notifyRun } = await import("../webhook/notify.ts");
  const warnings =
    check === undefined
      ? await notifyRun(context, { operation: "drift", id: null, code })
      : await notifyCheck(context, check.id, await summarizeCheck(context, check.project, check.plan));
  warn(context.terminal, warnings, true);
  return code;
}

interface FinishedCheck {
  readonly id: string;
  readonly project: Project;
  readonly plan: Plan;
}

async function showDrift(
  context: CommandContext<DriftOption>,
  publish: ReportBuilderRegistrar,
  onEnd: (check: FinishedCheck | "interrupted") => void,
): Promise<ExitCode> {
  const { terminal, options, engine } = context;
  const json = options.flag("json");
  const report = createReporter(json ? { report: () => {} } : terminal);
  const { configuration, variables, diagnostics } = await readConfiguration(options);
  report(diagnostics);
  if (hasErrors(diagnostics)) return reportFailure(terminal, json, diagnostics);
  const project = toProject(options, { configuration, variables });
  const refuse = (problem: Diagnostic): ExitCode => {
    report([problem]);
    return reportFailure(terminal, json, [problem]);
  };
  const { request: survey, problem } = await prepareSurvey(context, project);
  if (problem !== undefined) return refuse(problem);
  const opened = await preparePoolOptions(context, project, report);
  if ("problem" in opened) return refuse(opened.problem);
  const use = { terminal, report, pool: opened.pool };
  return withSessions(use, async (connections) => {
    concealVariables(connections.sessions, configuration, variables);
    const fleet = getFleetOptions(options, terminal, { ...createWarningHandler(report), ...opened.pool });
    const started = new Date();
    const found = await engine.detectDrift({
      project,
      connections,
      fleet,
      survey,
      keepsGoing: options.flag("keep-going"),
      selection: getSelectionNames(options),
    });
    const all = [...diagnostics, ...found.diagnostics];
    if (connections.interrupts.signal.aborted) {
      onEnd("interrupted");
      return reportFailure(terminal, json, all);
    }
    report(found.diagnostics);
    const { plan } = found;
    if (plan === undefined) return reportFailure(terminal, json, all);
    const warnings = await readMaintenanceWarnings(context, project, plan);
    report(warnings);
    all.push(...warnings);
    const accepted =
      survey && options.flag("accept") ? await acceptSurveys(plan, survey, project) : undefined;
    if (accepted !== undefined && "problem" in accepted) return refuse(accepted.problem);
    const { plan: shown, diagnostics: hidden } = await revealPlan(
      context,
      plan,
      project,
      connections.provider,
    );
    report(hidden);
    all.push(...hidden);
    const drifted = findDriftedInstances(shown.changes);
    if (json)
      terminal.json(`${formatDriftJson(plan, drifted, all, createUrnResolver(engine.workspace()))}\n`);
    else
      terminal.out(
        renderDrift(shown, { ...terminal, expand: options.flag("expand") }) + (accepted?.message ?? ""),
      );
    publish(() => planReport(plan));
    const remaining = accepted?.plan ?? plan;
    await recordDrift(context, project, { id: connections.runId, started, plan: remaining });
    onEnd({ id: connections.runId, project, plan: remaining });
    if (hasErrors(plan.diagnostics)) return 1;
    if (drifted.length > 0 || findPendingInstances(plan.changes).length > 0) return 2;
    if (remaining.surveys?.some((one) => listUnaccepted(one).length > 0)) return 2;
    return wereAllHostsReached(plan) ? 0 : 3;
  });
}

function reportFailure(
  terminal: CommandContext["terminal"],
  json: boolean,
  diagnostics: Plan["diagnostics"],
): ExitCode {
  if (json) terminal.json(`${formatDriftJson(undefined, [], diagnostics, createUrnResolver())}\n`);
  return 1;
}

function formatDriftJson(
  plan: Plan | undefined,
  drifted: readonly DriftedInstance[],
  diagnostics: Plan["diagnostics"],
  urnOf: UrnResolver,
): string {
  const shown: readonly DiagnosticJson[] = diagnostics.map(revealDetail).map(diagnosticJson);
  const unread = plan?.changes.flatMap(({ unread, host }) => (unread && host !== undefined ? [host] : []));
  const identify = ({ host, circuit, member, address }: PlannedChange) => ({
    host: host ?? null,
    circuit: circuit ?? null,
    step: member ?? null,
    address,
    urn: urnOf(address),
  });
  return JSON.stringify(
    {
      format_version: "1.0",
      drift: drifted.map(({ change, gone, missing, mode, changes }) => ({
        ...identify(change),
        mode,
        gone,
        ...(missing && { not_in_state: true }),
        changes: changes.map(({ path, before, after }) => ({
          path: formatPath(path),
          owner: mode === "warn" ? "host" : "configuration",
          expected: toRedactedJson(before),
          found: toRedactedJson(after),
        })),
      })),
      pending: findPendingInstances(plan?.changes ?? []).map((change) => ({
        ...identify(change),
        reason: getPendingWork(change.decision)!.name,
      })),
      unmanaged: plan?.surveys && toUnmanagedJson(plan.surveys),
      unread_hosts: [...new Set(unread)],
      skipped_hosts: plan?.coverage?.skipped,
      diagnostics: shown,
    },
    undefined,
    2,
  );
}
