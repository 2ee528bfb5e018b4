/**
 * @module Lists all CLI commands. Their implementations are loaded on demand.
 */
import { circuitsCommands } from "./circuits-commands.ts";
import { type CommandDefinition, type CommandGroup, type CommandRegistry, command } from "./command.ts";
import { analyzerOptions } from "./command-line/analyzer-options.ts";
import { oneOf } from "./command-line/option.ts";
import {
  askBecomePass,
  engine,
  flag,
  globalOptions,
  hostLogOptions,
  input,
  json,
  limit,
  lockOptions,
  planDisplayOptions,
  showSensitive,
  state,
  stateEngine,
  variableOptions,
} from "./command-line/shared-options.ts";
import { scheduleCommands } from "./fleet/schedule-commands.ts";
import { workerCommands } from "./fleet/worker-commands.ts";
import { historyCommands } from "./history/history-commands.ts";
import { hostCommands } from "./host-commands.ts";
import { migrateCommands } from "./migrate/migrate-commands.ts";
import { testCommand } from "./module-tests/test-command.ts";
import { pluginCommands } from "./plugins/plugin-commands.ts";
import { scanCommand } from "./scan/scan-command.ts";
import { instanceNameParser } from "./state/instance-name.ts";
import { shardCommands } from "./state/shard-commands.ts";
import { stateCommands } from "./state/state-commands.ts";
import { workspaceCommands } from "./state/workspace-commands.ts";

/** The commands that process the configuration without connecting to hosts. */
const configurationCommands: readonly CommandDefinition[] = [
  command({
    name: "init",
    summary: "Prepare the working directory, or create an example",
    description:
      "This command is required if the configuration uses modules from Git repositories or HTTPS archives, or a backend other than local. It downloads the modules to .conn3x/modules and pins them in conn3x.lock.json. It checks that the state is readable and saves the backend settings in .conn3x for the other commands. After you change the backend block, run the command again with -migrate-state or -reconfigure. If conn3x.json lists plug-in executables, the command records them in conn3x.lock.json.",
    args: [
      { name: "DIR", description: "With -module, the module's directory (default: the current directory)" },
    ],
    options: [
      flag("example", "Create an example circuit in main.circuit.hcl"),
      flag("module", "Only create an example module with variables, a README and a test"),
      {
        kind: "list",
        name: "backend-config",
        value: "NAME=VALUE|FILE",
        description: "Set a backend setting, or load backend settings from a file. Can be repeated",
      },
      flag("migrate-state", "Copy the existing state and its history to the newly configured backend"),
      flag("reconfigure", "Switch to the newly configured backend without copying the existing state"),
      flag(
        "upgrade",
        "Update conn3x.lock.json to the current content of the module sources and the installed plug-ins",
      ),
      {
        kind: "value",
        name: "lockfile",
        value: "readonly",
        description: "Fail instead of changing conn3x.lock.json",
        check: oneOf("readonly"),
      },
      flag("no-exec", "Do not start local programs. Modules from Git must already be installed"),
      ...variableOptions,
      ...lockOptions,
      engine("Engine to initialise. If you select OpenTofu or Terraform, Conn3x runs its init command"),
      input,
    ],
    load: async () => (await import("./commands/init.ts")).runInit,
  }),
  command({
    name: "validate",
    summary: "Check the configuration without connecting to hosts",
    options: [
      ...variableOptions,
      engine(
        "Engine to use for validation. OpenTofu and Terraform also validate the resources of other providers",
      ),
      json,
    ],
    load: async () => (await import("./commands/validate.ts")).runValidate,
  }),
  command({
    name: "lint",
    summary: "Check the configuration for security and reliability problems",
    description:
      "This command runs the built-in analyzers and any analyzers that the configuration declares. It does not read the state or connect to hosts, so it skips rules that need a plan. With -plan, it checks a plan from OpenTofu or Terraform with all rules, and does not apply it. The exit code is 1 if any finding is an error.",
    options: [
      ...variableOptions,
      ...analyzerOptions,
      {
        kind: "value",
        name: "plan",
        value: "FILE",
        description:
          "Check this plan from OpenTofu or Terraform: a plan file, or the output of show -json for it",
      },
      {
        ...engine(""),
        description: "Engine that reads the plan file for -plan (default: CONN3X_ENGINE, or tofu)",
      },
      json,
      flag("strict", "Exit with code 1 if there are any warnings"),
      flag("no-exec", "Do not start local programs. Script and plug-in analyzers cause an error"),
    ],
    load: async () => (await import("./commands/lint.ts")).runLint,
  }),
  testCommand,
  command({
    name: "fmt",
    summary: "Rewrite configuration files in the canonical format",
    description:
      "Formats *.circuit.hcl, *.tf, *.tofu, *.tfvars and test files in the same style as OpenTofu. With -check, the exit code is 3 if any file needs formatting.",
    args: [
      {
        name: "TARGET",
        description:
          "Files or directories to format, or - for standard input (default: the current directory)",
        many: true,
      },
    ],
    options: [
      flag("check", "Do not modify files, and exit with code 3 if any file needs formatting"),
      flag("diff", "Show the formatting changes as diffs"),
      flag("list", "Do not list the files that need formatting", true),
      flag("recursive", "Also format files in subdirectories"),
      flag("write", "Do not modify files", true),
    ],
    isWithoutConfiguration: true,
    load: async () => (await import("./commands/fmt.ts")).runFmt,
  }),
  command({
    name: "compile",
    summary: "Compile circuits into files for OpenTofu and Terraform",
    options: [
      flag("check", "Do not write files, and fail if a compiled file is out of date"),
      flag("module", "Compile a module that other configurations call, without a provider block"),
      {
        kind: "value",
        name: "format",
        value: "hcl|json",
        check: oneOf("hcl", "json"),
        description: "Syntax of the compiled files (default hcl)",
      },
      {
        kind: "value",
        name: "out",
        value: "DIR",
        description: "Directory for the compiled files (default: next to the circuit files)",
      },
    ],
    load: async () => (await import("./commands/compile.ts")).runCompile,
  }),
];

/** The commands that inspect or modify the state. The `graph` command is also listed here. */
const stateAccessCommands: readonly CommandDefinition[] = [
  command({
    name: "show",
    summary: "Show the state or a saved plan",
    args: [{ name: "PLANFILE", description: "Plan file created by plan -out (default: show the state)" }],
    options: [
      state,
      stateEngine,
      ...variableOptions,
      ...planDisplayOptions,
      showSensitive,
      flag("json", "Print JSON in the format of tofu show -json, including sensitive values"),
    ],
    load: async () => (await import("./commands/show.ts")).runShow,
  }),
  command({
    name: "output",
    summary: "Show the outputs of the last apply",
    args: [
      {
        name: "NAME",
        description:
          "Output to show, even if it is sensitive (default: all outputs, with sensitive values hidden)",
      },
    ],
    options: [
      state,
      stateEngine,
      ...variableOptions,
      showSensitive,
      flag("json", "Print the outputs as JSON, including sensitive values"),
      flag("raw", "Print a string, number or boolean without quotes or a trailing newline"),
    ],
    load: async () => (await import("./commands/output.ts")).runOutput,
  }),
  command({
    name: "import",
    summary: "Import an existing object on a host into the state",
    description:
      "The step or resource must already be in the configuration. Importing does not change the host, and the next plan shows any differences from the configuration. To import as part of a plan, use an import block instead.",
    args: [
      {
        name: "ADDRESS",
        description:
          'Name of the step to import the object to, such as web/config, or an address, such as conn3x_file.web__config["web1"]',
        required: true,
        ...instanceNameParser,
      },
      {
        name: "ID",
        description:
          "Path or name of the object, such as /etc/motd or nginx. Select the host with -limit, or include it in the ID as CIRCUIT/HOST:IDENTITY or ssh://USER@ADDRESS:PORT/IDENTITY",
        required: true,
      },
    ],
    options: [
      ...variableOptions,
      limit,
      state,
      input,
      ...lockOptions,
      engine("Engine to use for the import"),
      askBecomePass,
      ...hostLogOptions,
    ],
    load: async () => (await import("./commands/import.ts")).runImport,
  }),
  ...stateCommands,
  ...workspaceCommands,
  ...shardCommands,
  command({
    name: "force-unlock",
    summary: "Release a stale lock on the state",
    description:
      "Use this command to release a stale lock that was acquired on another machine or in an HTTP backend. Other stale locks, such as PostgreSQL locks and locks left by a killed process on this machine, are released automatically. With a fleet block, the ID is that of a run, and the command releases all shards that the run has reserved. Never release the lock of a run that is still in progress.",
    args: [
      {
        name: "LOCK_ID",
        description: "Lock ID from the error message about the locked state",
        required: true,
      },
    ],
    options: [
      state,
      engine("Engine to use for releasing the lock"),
      ...variableOptions,
      flag("force", "Skip the confirmation prompt"),
    ],
    load: async () => (await import("./commands/force-unlock.ts")).runForceUnlock,
  }),
  command({
    name: "console",
    summary: "Evaluate expressions interactively against the state",
    description: 'The console reads one expression per line. In a terminal, type "exit" to quit.',
    options: [...variableOptions, state, engine("Engine to use for evaluating the expressions")],
    load: async () => (await import("./commands/console.ts")).runConsole,
  }),
  command({
    name: "graph",
    summary: "Print the resource dependency graph in Graphviz format",
    options: [],
    load: async () => (await import("./commands/graph.ts")).runGraph,
  }),
];

const otherCommands: readonly CommandDefinition[] = [
  command({
    name: "kinds",
    summary: "List the kinds of steps and handlers, or describe one of them",
    args: [
      {
        name: "KIND",
        description: "Kind to describe, such as file, package or service (default: list all kinds)",
      },
    ],
    options: [],
    load: async () => (await import("./commands/kinds.ts")).runKinds,
  }),
  command({
    name: "explain",
    summary: "Explain an error or warning and how to fix it",
    description:
      "If an explanation is available for an error, the error message ends with the explain command to run. You can also find the code of every error and warning in the JSON output of a command. This command does not need a configuration.",
    args: [
      {
        name: "CODE",
        description:
          "Diagnostic code such as host-key-changed, or the ID of a built-in analyzer rule (default: list the codes that have an explanation)",
      },
    ],
    options: [],
    isWithoutConfiguration: true,
    load: async () => (await import("./commands/explain.ts")).runExplain,
  }),
  ...circuitsCommands,
  command({
    name: "demo",
    summary: "Demonstrate plan, apply, drift and destroy on a temporary host",
    options: [],
    isWithoutConfiguration: true,
    load: async () => (await import("./commands/demo.ts")).runDemo,
  }),
  command({
    name: "completion",
    summary: "Print a shell completion script",
    description:
      "In bash, run: source <(conn3x completion bash). In zsh, run this after compinit: source <(conn3x completion zsh). In fish, run: conn3x completion fish | source.",
    args: [{ name: "SHELL", description: "bash, zsh or fish", required: true }],
    options: [],
    isWithoutConfiguration: true,
    load: async () => (await import("./commands/completion.ts")).runCompletion,
  }),
  command({
    name: "lsp",
    summary: "Run the language server for editors",
    description:
      "Serves the Language Server Protocol on standard input and output. The server connects to no host or backend, decrypts nothing, starts no program and writes no file.",
    options: [
      flag(
        "stdio",
        "Use standard input and output, which is the only transport. Some editors always pass this option",
      ),
    ],
    isWithoutConfiguration: true,
    load: async () => (await import("./lsp/index.ts")).runLanguageServer,
  }),
  command({
    name: "version",
    summary: "Show the version",
    options: [json],
    isWithoutConfiguration: true,
    load: async () => (await import("./commands/version.ts")).runVersion,
  }),
];

const groups: readonly CommandGroup[] = [
  { name: "state", summary: "Inspect or modify the state without connecting to hosts" },
  { name: "workspace", summary: "Manage separate states of one configuration" },
  { name: "shards", summary: "Divide the state of a fleet into shards, or combine them" },
  { name: "history", summary: "List the recorded runs and their changes", defaultCommand: "list" },
  { name: "runs", summary: "Follow and control the runs that workers execute (preview)" },
  { name: "schedules", summary: "Let workers check a fleet for drift at regular times (preview)" },
  { name: "circuits", summary: "List, show or copy the ready-made circuits" },
  { name: "migrate", summary: "Translate the configuration of another tool (preview)" },
  { name: "plugin", summary: "Create and test a custom step kind" },
];

/** Marks a command as a preview in its summary and description. */
const markPreview = (defined: CommandDefinition): CommandDefinition => ({
  ...defined,
  summary: `${defined.summary} (preview)`,
  description:
    `${defined.description ?? ""} As a preview, its options and output may change in any release.`.trimStart(),
});

/** The complete set of `conn3x` commands and global options. */
export const commandSet: CommandRegistry = {
  commands: [
    ...configurationCommands,
    ...hostCommands,
    ...stateAccessCommands,
    ...historyCommands,
    ...[...workerCommands, ...scheduleCommands, ...migrateCommands, scanCommand].map(markPreview),
    ...pluginCommands,
    ...otherCommands,
  ],
  groups,
  sections: {
    "Main commands":
      "init validate plan apply destroy drift status history hosts access run ssh procedure kinds circuits explain fmt test".split(
        " ",
      ),
    "State commands": ["show", "output", "state", "import", "workspace", "force-unlock"],
    "Fleet commands": ["runs", "schedules", "shards", "worker", "dev-fleet"],
  },
  globals: globalOptions,
};
