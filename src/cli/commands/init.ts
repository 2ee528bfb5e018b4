/** @module Implements `conn3x init`, which prepares the working directory. */

import { existsSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { findPreviousBackend, migrateHistory } from "../../engine/history/index.ts";
import { ignoreStateInGit } from "../../engine/index.ts";
import { mkdirSync, writeFileSync } from "../../platform/files/write.ts";
import { readHistorySettings } from "../../plugins/settings-file.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type {
  BooleanOptionSpec,
  RepeatableOptionSpec,
  SingleValueOptionSpec,
} from "../command-line/option.ts";
import type { EngineOption, LockOption } from "../command-line/shared-options.ts";
import { exampleText } from "../configuration/example-configuration.ts";
import { createExampleModule } from "../configuration/example-module.ts";
import { createConnector, createEncryptionVariables, getLockTimeout } from "../engine-requests.ts";
import { getNoExecFlag } from "../local-process-policy.ts";
import { compilePackages, installModules } from "../modules/install-modules.ts";
import { formatCount } from "../render/format-count.ts";

type InitOption =
  | LockOption
  | EngineOption
  | RepeatableOptionSpec<"backend-config">
  | SingleValueOptionSpec<"lockfile">
  | BooleanOptionSpec<"example" | "module" | "migrate-state" | "reconfigure" | "upgrade">;

const exampleFileName = "main.circuit.hcl";

/** Installs the modules, checks the configuration and initializes the engine. With `-example`, it first creates an example configuration. */
export async function runInit(context: CommandContext<InitOption>): Promise<ExitCode> {
  const { terminal, options, engine, args } = context;
  if (options.flag("module") || args.length > 0) return createModule(context);
  if (options.flag("example")) {
    if (!createFiles(terminal, ".", { [exampleFileName]: exampleText })) return 1;
    terminal.out(`Created ${exampleFileName}. Edit it to add your hosts.\n\n`);
  }
  const [upgrade, isReadOnly] = [options.flag("upgrade"), options.value("lockfile") === "readonly"];
  if (upgrade && isReadOnly) {
    const detail =
      "The -upgrade option changes the lock file, which -lockfile=readonly forbids. Remove one of the options.";
    terminal.report([errorDiagnostic("conflicting-options", "Conflicting options", detail)]);
    return 1;
  }
  const installed = await installModules({
    terminal,
    upgrade,
    isReadOnly,
    restriction: getNoExecFlag(options),
  });
  const { configuration, packages } = installed;
  terminal.report(installed.diagnostics);
  if (configuration === undefined || hasErrors(installed.diagnostics)) return 1;
  if (packages > 0) terminal.report(await compilePackages(configuration));
  const encryption = createEncryptionVariables(options);
  const project = { configuration, variables: encryption.loadVariables, statePath: undefined };
  const previous =
    options.flag("migrate-state") && !options.flag("reconfigure") && (await findPreviousBackend(engine));
  const {
    diagnostics,
    backend = {},
    program,
  } = await engine.init({
    configuration,
    ...encryption,
    connect: createConnector(terminal),
    backendConfig: options.list("backend-config"),
    migrateState: options.flag("migrate-state"),
    reconfigure: options.flag("reconfigure"),
    upgrade,
    isLockFileReadOnly: isReadOnly,
    lockTimeout: options.value("lock-timeout") === undefined ? undefined : getLockTimeout(options),
  });
  terminal.report(diagnostics);
  if (hasErrors(diagnostics)) return 1;
  const { type, name, migrated = [] } = backend;
  for (const { destination, instances } of migrated)
    terminal.out(
      `Copied the state (${instances} ${instances === 1 ? "instance" : "instances"}) to ${destination}.\n`,
    );
  const onCopied = (runs: number, destination: string) =>
    terminal.out(`Copied the history (${formatCount(runs, "run")}) to ${destination}.\n`);
  const history = { project, engine, settings: readHistorySettings(".") };
  if (previous) terminal.report(await migrateHistory(history, previous, onCopied));
  const leftovers = migrated.flatMap((state) => state.leftovers);
  if (leftovers.length > 0)
    terminal.out(
      "\nThe following data remains in the previous backend and may not be encrypted.\n" +
        `Delete it when you no longer need it:\n${leftovers.map((one) => `  ${one}\n`).join("")}\n`,
    );
  if (type !== undefined && type !== "local")
    terminal.out(`The state is stored at ${name} (backend ${type}).\n`);
  const ignoreFile = await ignoreStateInGit(project, true);
  if (ignoreFile !== undefined)
    terminal.out(`Added the state to ${ignoreFile}, because it is not encrypted.\n`);
  const { bold, green } = terminal.colors;
  const { circuits, resources } = configuration;
  terminal.out(
    `${bold(green("Conn3x is ready."))} Circuits: ${circuits.map(({ name }) => name).join(", ") || "none"}; ` +
      `${resources.length} ${resources.length === 1 ? "resource" : "resources"}.\n\n` +
      (program === undefined
        ? `${packages === 0 ? "No downloads were needed. " : ""}Next, run "conn3x plan".\n`
        : `${program.product} ${program.version} is initialised. Next, run "conn3x plan -engine=${engine.name}".\n`),
  );
  return 0;
}

function createModule({ terminal, options, args: [directory = "."] }: CommandContext<InitOption>): ExitCode {
  if (!options.flag("module") || options.flag("example")) {
    const detail =
      'To create a module, run "conn3x init -module DIR" without -example. To prepare another directory, run "conn3x -chdir=DIR init".';
    terminal.report([errorDiagnostic("conflicting-options", "Conflicting options", detail)]);
    return 1;
  }
  const files = createExampleModule(basename(resolve(directory)));
  if (!createFiles(terminal, directory, files)) return 1;
  const paths = Object.keys(files).map((name) => `  ${join(directory, name)}\n`);
  const place = directory === "." ? "" : ` in ${directory}`;
  terminal.out(`Created a module:\n${paths.join("")}\nNext, run "conn3x test"${place}.\n`);
  return 0;
}

/** Writes files, given by their paths relative to `directory`. If one of them exists, it reports an error and writes none. */
function createFiles(
  terminal: CommandContext["terminal"],
  directory: string,
  files: Readonly<Record<string, string>>,
): boolean {
  const entries = Object.entries(files).map(([name, text]) => ({ path: join(directory, name), text }));
  const existing = entries.find(({ path }) => existsSync(path));
  if (existing !== undefined) {
    const detail = `The example was not created because ${existing.path} already exists. Run the command in an empty directory.`;
    terminal.report([errorDiagnostic("destination-exists", "Destination already exists", detail)]);
    return false;
  }
  for (const { path, text } of entries) {
    try {
      if (!existsSync(dirname(path))) mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text, { flag: "wx" });
    } catch (error) {
      const detail = `Could not write ${path}: ${systemErrorSentence(error)}`;
      terminal.report([errorDiagnostic("file-write-failed", "Failed to write file", detail)]);
      return false;
    }
  }
  return true;
}
