/** @module Implements `conn3x procedure`, which lists the procedures or runs one of them. */
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec, ParsedOptions } from "../command-line/option.ts";
import type { RunSessionOption } from "../command-line/shared-options.ts";
import { readConfiguration } from "../configuration/configuration.ts";
import { planAndApply } from "../plan-and-apply.ts";
import { printPlan, withPlan } from "../run-session.ts";

type ProcedureOption =
  Exclude<RunSessionOption, { name: "engine" }> | BooleanOptionSpec<"auto-approve" | "dry-run">;

export async function runProcedure(context: CommandContext<ProcedureOption>): Promise<ExitCode> {
  const [procedure] = context.args;
  if (procedure === undefined) return listProcedures(context);
  // A procedure always reads the hosts, and always uses the embedded engine.
  const options: ParsedOptions<RunSessionOption | BooleanOptionSpec<"auto-approve" | "refresh">> = {
    ...context.options,
    flag: (name) => name === "refresh" || context.options.flag(name),
    value: (name) => (name === "engine" ? undefined : context.options.value(name)),
  };
  if (context.options.flag("dry-run")) {
    const settings = { mode: "normal", operation: "OperationTypePlan", procedure } as const;
    return withPlan({ ...context, options }, settings, async (planned) => {
      await printPlan(planned);
      return 0;
    });
  }
  const question = {
    command: "Procedure",
    question: "Do you want to run this procedure?",
    explanation: "Conn3x will perform the actions described above. It will not change the state.",
  };
  return planAndApply({ ...context, options }, "normal", question, procedure);
}

async function listProcedures({ terminal, options }: CommandContext<ProcedureOption>): Promise<ExitCode> {
  const { configuration, diagnostics } = await readConfiguration(options);
  if (hasErrors(diagnostics)) {
    terminal.report(diagnostics);
    return 1;
  }
  const procedures = (configuration.procedures ?? []).map(({ name, description }) => ({ name, description }));
  if (options.flag("json")) terminal.json(`${JSON.stringify({ procedures })}\n`);
  else if (procedures.length === 0) terminal.out("The configuration has no procedures.\n");
  else {
    const width = Math.max(...procedures.map(({ name }) => name.length));
    for (const { name, description } of procedures)
      terminal.out(`${sanitizeText(`${name.padEnd(width)}  ${description}`).trimEnd()}\n`);
  }
  return 0;
}
