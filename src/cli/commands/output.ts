/** @module Implements `conn3x output`, which prints the output values from the state. */

import { errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import { sanitizeText } from "../../diagnostics/terminal-text.ts";
import { outputValues, revealOutputs, type StateOutput } from "../../engine/index.ts";
import { compactJson, outputsJson } from "../../engine/json/index.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import { showValue } from "../../values/format-value.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { stringType } from "../../values/type.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec } from "../command-line/option.ts";
import type { EngineOption, StateOption } from "../command-line/shared-options.ts";
import { createStateRequest } from "../engine-requests.ts";
import { outputText } from "../render/state.ts";

type OutputCommandOption = StateOption | EngineOption | BooleanOptionSpec<"json" | "raw">;

export async function runOutput(context: CommandContext<OutputCommandOption>): Promise<ExitCode> {
  const { terminal, args, engine } = context;
  const { file, problem } = await engine.readState({
    ...createStateRequest(context),
    needsOnlyOutputs: true,
  });
  if (file === undefined) {
    terminal.report([problem]);
    return 1;
  }
  const { outputs } = file;
  const [name] = args;
  if (name === undefined) return showAll(context, outputs);
  const output = outputs.get(name);
  if (output !== undefined) return showOne(context, name, output);
  const detail = `The state has no output "${name}".${didYouMean(name, outputs.keys())} If you added the output recently, run "conn3x apply" to store its value.`;
  terminal.report([errorDiagnostic("unknown-output", "Output not found", detail)]);
  return 1;
}

function showAll(
  { terminal, options }: CommandContext<OutputCommandOption>,
  outputs: ReadonlyMap<string, StateOutput>,
): ExitCode {
  if (options.flag("raw")) {
    terminal.report([
      errorDiagnostic(
        "missing-output-name",
        "Missing output name",
        "The -raw option prints a single output. Use conn3x output -raw NAME.",
      ),
    ]);
    return 1;
  }
  if (options.flag("json")) terminal.json(`${outputsJson(outputs)}\n`);
  else if (outputs.size === 0) terminal.report([noOutputsWarning]);
  else if (terminal.showsSensitive) terminal.out(outputText(revealOutputs(outputValues(outputs))));
  else terminal.out(outputText(outputValues(outputs)));
  return 0;
}

/** Prints a single output. A sensitive value is not hidden, because the user requested it by name. */
function showOne(
  { terminal, options }: CommandContext<OutputCommandOption>,
  name: string,
  output: StateOutput,
): ExitCode {
  if (options.flag("json")) {
    terminal.json(`${compactJson(output.value)}\n`);
    return 0;
  }
  const stored = outputValues(new Map([[name, output]])).get(name);
  if (stored === undefined) {
    terminal.report([
      errorDiagnostic(
        "output-read-failed",
        `Failed to read output "${name}"`,
        "The stored value could not be decoded. It may have been written by a different version of Conn3x. Use -json to print it as it is stored.",
      ),
    ]);
    return 1;
  }
  const { value } = unmarkDeep(stored);
  if (!options.flag("raw")) {
    terminal.out(`${sanitizeText(showValue(value))}\n`);
    return 0;
  }
  const text = convert(value, stringType);
  if (isConversionError(text) || typeof text.value.data !== "string") {
    terminal.report([
      errorDiagnostic(
        "output-not-a-string",
        `Output "${name}" is not a string`,
        "The -raw option supports only strings, numbers and booleans. Use -json for other types.",
      ),
    ]);
    return 1;
  }
  terminal.data(text.value.data);
  return 0;
}

const noOutputsWarning = warningDiagnostic(
  "no-outputs",
  "No outputs found",
  "The state contains no outputs. Either the configuration does not declare any, or it has not been applied yet.",
);
