/** @module Runs a read-only survey on the selected hosts, for `conn3x access` and `conn3x health`. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { diagnosticJson } from "../../diagnostics/json.ts";
import type { StoredStepLookup } from "../../engine/index.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { StoredInstance } from "../../survey/index.ts";
import type { CommandContext } from "../command.ts";
import type { EngineOption, StateOption } from "../command-line/shared-options.ts";
import { nameHostFolders } from "../fetch/local-names.ts";
import type { HostCoverage } from "../render/host-rows.ts";
import type { AdHocOption } from "./ad-hoc-options.ts";
import { type HostRunner, withHostRunner } from "./host-runner.ts";
import { readStoredSteps } from "./read-stored-steps.ts";

export type SurveyOption = AdHocOption | StateOption | EngineOption;

/** Reads one host. `name` identifies it in the report, even if two circuits use its name for different machines. */
type HostSurvey = (
  name: string,
  session: ReadOnlySession,
  request: {
    readonly host: string;
    readonly instances: readonly StoredInstance[];
    readonly findByType: StoredStepLookup["findByType"];
  },
) => Promise<void>;

interface SurveyOutcome {
  readonly coverage: HostCoverage;
  readonly diagnostics: readonly Diagnostic[];
  /** Whether the hosts could be selected, and the state could be read. */
  readonly hasStarted: boolean;
  readonly isInterrupted: boolean;
  /** Whether there is an error other than that of an unread host. */
  readonly hasOtherErrors: boolean;
}

/** Surveys the hosts as root, without locking the state. */
export async function surveyHosts(
  context: CommandContext<SurveyOption>,
  survey: HostSurvey,
): Promise<SurveyOutcome> {
  const read = new Set<string>();
  const failed = new Set<string | undefined>();
  async function surveyAll(runner: HostRunner) {
    const steps = await readStoredSteps(context, runner);
    if (steps === undefined) return undefined;
    const { findOnHost, findByType } = steps;
    const names = nameHostFolders(runner.hosts);
    await runner.forEach(runner.hosts, {
      run: (target, session) =>
        survey(names.get(target)!, session, { host: target.host, instances: findOnHost(target), findByType }),
      finished(target, failure) {
        if (failure === undefined) read.add(names.get(target)!);
        else failed.add(target.host);
      },
    });
    return { selected: [...names.values()], isInterrupted: runner.signal.aborted };
  }
  const { value, diagnostics } = await withHostRunner(context, surveyAll, { needsRoot: true });
  const { selected = [], isInterrupted = false } = value ?? {};
  return {
    coverage: {
      read_hosts: selected.filter((name) => read.has(name)),
      unread_hosts: selected.filter((name) => !read.has(name)),
    },
    diagnostics,
    hasStarted: value !== undefined,
    isInterrupted,
    hasOtherErrors: diagnostics.some(({ severity, host }) => severity === "error" && !failed.has(host)),
  };
}

/** Returns the document of `-json`, with the properties of a summary. */
export const surveyJson = (summary: HostCoverage, diagnostics: readonly Diagnostic[]): string =>
  `${JSON.stringify({ format_version: "1.0", ...summary, diagnostics: diagnostics.map(diagnosticJson) }, undefined, 2)}\n`;
