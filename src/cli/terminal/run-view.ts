/** @module Displays a run as human-readable text or as JSON lines. */

import { type StepOutputListener, version } from "../../core/index.ts";
import { revealDetail } from "../../diagnostics/diagnostic.ts";
import { wrapToString } from "../../diagnostics/terminal-text.ts";
import {
  type ApplyOutcome,
  type EventSink,
  isComplete,
  type Plan,
  revealOutputs,
} from "../../engine/index.ts";
import { ApplyEventRecorder } from "../../engine/json/index.ts";
import { displayName } from "../../values/step-name.ts";
import { createUrnResolver } from "../../values/urn.ts";
import type { CommandContext } from "../command.ts";
import type { BooleanOptionSpec, ParsedOptions } from "../command-line/option.ts";
import type { PlanDisplayOption } from "../command-line/shared-options.ts";
import { createUiLines } from "../json/ui-lines.ts";
import { renderOutcome } from "../render/apply-outcome.ts";
import { formatLiveLines, keepLastSegments } from "../render/live-lines.ts";
import { renderPlan } from "../render/plan.ts";
import { applyReport, planReport } from "../render/report.ts";
import { renderSlowestSteps } from "../render/slowest-steps.ts";
import { outputText } from "../render/state.ts";
import { listWeakeningWarnings } from "../render/weakening-warnings.ts";
import { createReporter, type DeduplicatingDiagnosticReporter } from "./diagnostic-reporter.ts";
import { openLiveDisplay } from "./progress-display.ts";
import { ProgressLog } from "./progress-log.ts";
import type { ReportBuilderRegistrar } from "./report-output.ts";
import { reportStillRunning } from "./still-running-reporter.ts";
import type { Terminal } from "./terminal.ts";

export interface RunOutputView {
  readonly events: EventSink;
  /** Prints the output of a step, for `-stream`. */
  readonly output: StepOutputListener;
  readonly report: DeduplicatingDiagnosticReporter;
  /** The terminal to use for other output while the view is open. */
  readonly terminal: Terminal;
  /** @param shown the plan to print instead, with content that no webhook or CI summary may receive */
  planned(plan: Plan, shown?: Plan): void;
  /** Notifies the view that the apply is starting. */
  startApply(plan: Plan): void;
  applied(plan: Plan, outcome: ApplyOutcome): void;
  /** Stops the timers that display progress. */
  close(): void;
}

type RunViewOption = PlanDisplayOption | BooleanOptionSpec<"compact-warnings" | "json">;
type RunViewContext = Pick<CommandContext<RunViewOption>, "terminal" | "options" | "engine">;

/**
 * Opens the JSON view if `-json` is set, and otherwise the text view.
 * @param publish receives the report of the plan, and later the report of the apply
 */
export function openView(context: RunViewContext, publish: ReportBuilderRegistrar = () => {}): RunOutputView {
  return context.options.flag("json") ? openJsonView(context) : openTextView(context, publish);
}

function openTextView(
  { terminal: plain, options }: RunViewContext,
  publish: ReportBuilderRegistrar,
): RunOutputView {
  const live = openLiveDisplay(plain);
  const { terminal } = live;
  const compact = options.flag("compact-warnings");
  const report = createReporter(terminal, { compact });
  const record = new ApplyEventRecorder();
  let reading = false;
  let needsBlankLine = false;
  let applyStartedAt = 0;
  const print = (line: string | undefined): void => {
    if (line === undefined) return;
    // A blank line separates a progress line from the plan or a preceding diagnostic.
    const shown = plain.live ? wrapToString(line, plain.width) : line;
    terminal.out(needsBlankLine ? `\n${shown}` : shown);
    needsBlankLine = false;
  };
  const log = new ProgressLog(
    { ...terminal, format: getPlanFormat(options), expand: options.flag("expand") },
    print,
  );
  return {
    report,
    terminal,
    events(event) {
      record.event(event);
      live.events(event);
      log.event(event);
      if (event.kind === "diagnostic") {
        report([event.diagnostic]);
        needsBlankLine = true;
      }
      // Print this message only once, because a line for every refreshed resource would flood the output.
      if (event.kind === "refresh_start" && !reading) {
        reading = true;
        terminal.out("Reading the hosts...\n");
      }
    },
    output(instance, lines) {
      const name = getPlanFormat(options) === "resources" ? instance.address : displayName(instance);
      terminal.out(
        `${needsBlankLine ? "\n" : ""}${formatLiveLines(name, keepLastSegments(lines), terminal.colors)}`,
      );
      needsBlankLine = false;
      return terminal.drained();
    },
    planned(plan, shown = plan) {
      publish(() => planReport(plan));
      terminal.out(
        renderPlan(shown, {
          ...terminal,
          format: getPlanFormat(options),
          expand: options.flag("expand"),
          replaceSteps: options.flag("show-replace-steps"),
        }),
      );
      // Unlike other warnings, these follow the plan, so that they are next to the summary and the approval prompt.
      report(listWeakeningWarnings(plan));
    },
    startApply(plan) {
      needsBlankLine = true;
      applyStartedAt = performance.now();
      live.setPlan(plan);
      log.startApply(plan);
    },
    applied(plan, outcome) {
      live.close();
      log.close();
      const results = record.results(plan, outcome);
      publish(() => applyReport(plan, outcome, results));
      const elapsed = performance.now() - applyStartedAt;
      terminal.out(
        renderSlowestSteps(plan.changes, (change) => record.getDuration(change), elapsed) +
          renderOutcome(plan, outcome, {
            ...terminal,
            results,
            format: getPlanFormat(options),
            expand: options.flag("expand"),
          }),
      );
      const outputs = plain.showsSensitive ? revealOutputs(outcome.outputs) : outcome.outputs;
      // As in OpenTofu, outputs are not shown after a failure.
      if (isComplete(outcome) && outputs.size > 0) terminal.out(`\nOutputs:\n\n${outputText(outputs)}`);
    },
    close() {
      live.close();
      log.close();
    },
  };
}

/**
 * Returns whether plan and progress output is grouped by `circuit` block or listed by resource. `-show-replace-steps`
 * lists it by resource, because it shows how each resource is replaced.
 */
const getPlanFormat = (options: ParsedOptions<RunViewOption>): "circuits" | "resources" =>
  options.value("format") === "resources" || options.flag("show-replace-steps") ? "resources" : "circuits";

function openJsonView({ terminal, engine }: RunViewContext): RunOutputView {
  const lines = createUiLines(createUrnResolver(engine.workspace()));
  const still = reportStillRunning(({ subject, action }, elapsed, latest) =>
    terminal.json(lines.progress(subject, action, elapsed, latest)),
  );
  const write: DeduplicatingDiagnosticReporter = (diagnostics) => {
    for (const diagnostic of diagnostics) terminal.json(lines.diagnostic(revealDetail(diagnostic)));
  };
  const report = createReporter({ report: write }, { each: true });
  terminal.json(lines.version(version));
  return {
    report,
    terminal: { ...terminal, report },
    events(event) {
      if (event.kind === "diagnostic") report([event.diagnostic]);
      still.events(event);
      const line = lines.event(event);
      if (line !== undefined) terminal.json(line);
    },
    output(instance, text) {
      terminal.json(lines.output(instance, text));
      return terminal.drained();
    },
    planned(plan) {
      report(listWeakeningWarnings(plan));
      terminal.json(lines.plan(plan));
    },
    startApply: () => {},
    applied: (plan, outcome) => terminal.json(lines.outcome(plan, outcome)),
    close: still.close,
  };
}
