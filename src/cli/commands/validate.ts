/** @module Implements `conn3x validate`, which checks the configuration without connecting to hosts. */

import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { validateJson } from "../../diagnostics/json.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec } from "../command-line/option.ts";
import type { EngineOption } from "../command-line/shared-options.ts";
import { validateWorkingDirectory } from "../configuration/validate-working-directory.ts";
import { createConnector } from "../engine-requests.ts";

type ValidateOption = EngineOption | BooleanOptionSpec<"json">;

export async function runValidate({
  terminal,
  options,
  engine,
}: CommandContext<ValidateOption>): Promise<ExitCode> {
  // Discard warnings about SSH settings, because they would corrupt the output of `-json`.
  const connect = createConnector(terminal, () => undefined);
  const { diagnostics } = await validateWorkingDirectory(engine, connect, options.lists);
  const valid = !hasErrors(diagnostics);
  if (options.flag("json")) {
    terminal.json(`${JSON.stringify(validateJson(diagnostics), undefined, 2)}\n`);
    return valid ? 0 : 1;
  }
  terminal.report(diagnostics);
  if (valid) {
    const { bold, green } = terminal.colors;
    const warned = diagnostics.length > 0 ? ", but there were some validation warnings as shown above" : "";
    terminal.out(`${bold(green("Success!"))} The configuration is valid${warned}.\n`);
  }
  return valid ? 0 : 1;
}
