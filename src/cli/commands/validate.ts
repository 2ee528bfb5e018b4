/** @module Implements `conn3x validate`, which checks the configuration without connecting to hosts. */

import { collectConfigurations, loadConfiguration } from "../../compiler/index.ts";
import { createProvider } from "../../core/index.ts";
import { hasErrors, sortByLocation } from "../../diagnostics/diagnostic.ts";
import { validateJson } from "../../diagnostics/json.ts";
import { buildStaticPlan } from "../../engine/index.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import { kinds } from "../../resources/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec } from "../command-line/option.ts";
import type { EngineOption } from "../command-line/shared-options.ts";
import { tolerateUndecrypted } from "../configuration/encrypted-variables.ts";
import { compileProcedures, withoutRepetitions } from "../configuration/procedures.ts";
import { collectVariables } from "../configuration/variables.ts";
import { createConnector } from "../engine-requests.ts";

type ValidateOption = EngineOption | BooleanOptionSpec<"json">;

const directory = ".";

export async function runValidate({
  terminal,
  options,
  engine,
}: CommandContext<ValidateOption>): Promise<ExitCode> {
  const configuration = await loadConfiguration(directory, { kinds });
  const collected = collectVariables(directory, process.env, options.lists, configuration.variables);
  const variables = { ...collected, diagnostics: tolerateUndecrypted(collected.diagnostics) };
  // Discard warnings about SSH settings, because they would corrupt the output of `-json`.
  const connect = createConnector(terminal, () => undefined);
  const found = await engine.validate({ configuration, variables, connect });
  const files = collectConfigurations(configuration).flatMap((one) => one.files);
  const all = [...configuration.diagnostics, ...variables.diagnostics, ...found];
  const root = { configuration, variables: variables.inputs };
  for (const procedure of await compileProcedures(root)) {
    // Procedures run under the embedded engine, whichever engine is selected. Validation never connects to a host.
    const own = buildStaticPlan({
      ...procedure,
      provider: createProvider({ sessions: createSessionPool() }),
    });
    all.push(...withoutRepetitions([...procedure.diagnostics, ...own.diagnostics], all));
    if (configuration.fleet === undefined || hasErrors(all)) continue;
    const { checkProcedureZones } = await import("../../fleet/index.ts");
    all.push(...checkProcedureZones({ ...procedure, root }));
  }
  const diagnostics = sortByLocation(all, files);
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
