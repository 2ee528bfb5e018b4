/** @module Implements `conn3x import`, which adds an existing object to the state. */

import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { createNameResolver, splitPatterns } from "../../engine/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type {
  EngineOption,
  HostConnectionOption,
  InteractiveInputOption,
  LockOption,
  limit,
  StateOption,
} from "../command-line/shared-options.ts";
import { readConfiguration } from "../configuration/configuration.ts";
import { getLockTimeout, toProject } from "../engine-requests.ts";
import { recordStateEdit } from "../history/record-state-edit.ts";
import { preparePoolOptions, withSessions } from "../ssh-sessions.ts";
import { createReporter } from "../terminal/diagnostic-reporter.ts";
import { concealVariables } from "../terminal/host-log.ts";

type ImportOption =
  StateOption | EngineOption | LockOption | HostConnectionOption | InteractiveInputOption | typeof limit;

export async function runImport(context: CommandContext<ImportOption>): Promise<ExitCode> {
  const { terminal, options, args, engine } = context;
  const [name = "", id = ""] = args;
  const report = createReporter(terminal);
  const { configuration, variables, diagnostics } = await readConfiguration(options);
  report(diagnostics);
  if (hasErrors(diagnostics)) return 1;
  const resolver = createNameResolver(splitPatterns(options.list("limit")), async () => ({
    configuration,
    variables,
  }));
  const { value: address, problem } = await resolver.importAddress(name, id);
  if (problem !== undefined) {
    report([problem]);
    return 1;
  }
  const project = toProject(options, { configuration, variables });
  const opened = await preparePoolOptions(context, project, report);
  if ("problem" in opened) {
    report([opened.problem]);
    return 1;
  }
  const use = { terminal, report, pool: opened.pool };
  return withSessions(use, async (connections) => {
    concealVariables(connections.sessions, configuration, variables);
    terminal.out(`${address}: Importing from ${JSON.stringify(id)}...\n`);
    const lockTimeout = getLockTimeout(options);
    const reported = await engine.importInstance({ project, connections, address, id, lockTimeout });
    report(reported);
    if (hasErrors(reported)) return 1;
    await recordStateEdit(context, "import", [{ address }]);
    terminal.out(
      `\n${terminal.colors.bold(terminal.colors.green("Import successful!"))} ${address} is now in the state. Run "conn3x plan" to compare it with the configuration.\n`,
    );
    return 0;
  });
}
