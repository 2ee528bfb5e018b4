/** @module Implements `conn3x show`, which prints the state or a saved plan. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import {
  decodeStoredInstance,
  getInstanceSubject,
  listStoredInstances,
  outputValues,
  revealOutputs,
  revealSensitiveValues,
  revealValue,
  type StateFile,
  type StoredInstance,
} from "../../engine/index.ts";
import { planJson, stateJson } from "../../engine/json/index.ts";
import { stepName } from "../../values/step-name.ts";
import { createUrnResolver } from "../../values/urn.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec, ParsedOptions } from "../command-line/option.ts";
import type {
  EngineOption,
  PlanDisplayOption,
  RunSessionOption,
  StateOption,
} from "../command-line/shared-options.ts";
import { createStateRequest } from "../engine-requests.ts";
import { type DisplayedInstance, renderState } from "../render/state.ts";
import { type PlanSettings, withPlan } from "../run-session.ts";
import { isDocument } from "../terminal/report-output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { writePieces } from "../terminal/write-pieces.ts";

type ShowCommandOption = StateOption | EngineOption | PlanDisplayOption | BooleanOptionSpec<"json">;

export async function runShow(context: CommandContext<ShowCommandOption>): Promise<ExitCode> {
  const { terminal, options, args, engine } = context;
  const [path] = args;
  const asDocument = isDocument(options.value("format")) || options.value("out") !== undefined;
  if (asDocument && (path === undefined || options.flag("json"))) {
    terminal.report([savedPlanRequiredError]);
    return 1;
  }
  if (path !== undefined) return showPlan(context, path);
  const { file, problem } = await engine.readState(createStateRequest(context));
  if (file === undefined) {
    terminal.report([problem]);
    return 1;
  }
  if (options.flag("json")) {
    await writePieces(terminal, "json", stateJson(file, createUrnResolver(engine.workspace())));
    terminal.json("\n");
    return 0;
  }
  return showInstances(terminal, listStoredInstances(file), file);
}

const savedPlanRequiredError = errorDiagnostic(
  "format-requires-saved-plan",
  "Markdown and HTML output require a saved plan",
  "Pass a plan file that was created by conn3x plan -out, and do not use -json. For example: conn3x show -format=html -out=plan.html PLANFILE.",
);

/** Reconstructs a plan from its file and prints it, without connecting to hosts. */
async function showPlan(context: CommandContext<ShowCommandOption>, path: string): Promise<ExitCode> {
  const saved = await context.engine.openPlanFile(path, createStateRequest(context));
  if ("problem" in saved) {
    context.terminal.report([saved.problem]);
    return 1;
  }
  return renderSavedPlan(context, { mode: saved.mode, operation: "OperationTypePlan", saved });
}

async function renderSavedPlan(
  context: CommandContext<ShowCommandOption>,
  planning: PlanSettings,
): Promise<ExitCode> {
  const { terminal, options, engine } = context;
  const displayOptions: ParsedOptions<RunSessionOption | BooleanOptionSpec<"refresh">> = {
    flag: (name) =>
      name === "refresh" || (name === "expand" || name === "show-replace-steps" ? options.flag(name) : false),
    value: (name) =>
      name === "state" || name === "format" || name === "out" ? options.value(name) : undefined,
    list: () => [],
    declaring: () => undefined,
    lists: options.lists,
  };
  const json = options.flag("json");
  const shown = {
    ...context,
    options: displayOptions,
    terminal: json ? withoutWarnings(terminal) : terminal,
  };
  return withPlan(shown, planning, async ({ plan, configuration, view }) => {
    if (json) terminal.json(`${planJson(plan, configuration, createUrnResolver(engine.workspace()))}\n`);
    else view.planned(plan, terminal.showsSensitive ? revealSensitiveValues(plan) : plan);
    return 0;
  });
}

/**
 * Wraps a terminal so that it drops warnings, which would corrupt the JSON output. They were already shown when the
 * plan was created.
 */
const withoutWarnings = (terminal: Terminal): Terminal => ({
  ...terminal,
  report: (diagnostics) => terminal.report(diagnostics.filter(({ severity }) => severity === "error")),
});

/**
 * Prints resource instances and outputs from the state in human-readable form. Returns exit code 1 if an instance
 * cannot be decoded.
 */
export function showInstances(
  terminal: CommandContext["terminal"],
  instances: readonly StoredInstance[],
  { outputs }: Pick<StateFile, "outputs">,
): ExitCode {
  const shown: DisplayedInstance[] = [];
  const problems: Diagnostic[] = [];
  for (const instance of instances) {
    const object = decodeStoredInstance(instance);
    const title = stepName(getInstanceSubject(undefined, instance.resource, instance.stored.key));
    if ("severity" in object) problems.push(object);
    else
      shown.push({
        ...instance,
        ...instance.stored,
        title,
        object: terminal.showsSensitive ? revealValue(object) : object,
      });
  }
  terminal.report(problems);
  const values = terminal.showsSensitive ? revealOutputs(outputValues(outputs)) : outputValues(outputs);
  for (const text of renderState(shown, values, terminal.colors)) terminal.out(text);
  return problems.length === 0 ? 0 : 1;
}
