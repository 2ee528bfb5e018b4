/**
 * @module All commands in the order of the help. The code of a command is loaded when it is called.
 */
import { circuitsCommands } from "./circuits-commands.ts";
import { type Command, type CommandGroup, type CommandSet, command } from "./command.ts";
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
  lockOptions,
  shownPlanOptions,
  state,
  stateEngine,
  variableOptions,
} from "./command-line/shared-options.ts";
import { hostCommands } from "./host-commands.ts";
import { pluginCommands } from "./plugins/plugin-commands.ts";
import { namesInstance } from "./state/instance-name.ts";
import { stateCommands } from "./state/state-commands.ts";

/** The commands that work on a configuration without asking any host. */
const configurationCommands: readonly Command[] = [
  command({
    name: "init",
    summary: "Check that everything is ready, or write a configuration to start from",
    description:
      "Downloads nothing. It has to be run where the configuration has a backend other than local: it looks whether the state can be read there and remembers the settings in .conn3x, for all other commands. Run it again with -migrate-state or -reconfigure when the block was changed. It also pins the programs that conn3x.json names.",
    options: [
      flag("example", "Write main.circuit.hcl, a circuit to start from"),
      {
        kind: "list",
        name: "backend-config",
        value: "NAME=VALUE|FILE",
        description:
          "A setting of the backend that is not in its block, or a file with such; may be given again",
      },
      flag("migrate-state", "Copy the state to where the configuration has it now"),
      flag("reconfigure", "Go on with the state that is where the configuration has it now"),
      flag("upgrade", "Pin the plug-ins as they are installed now, also where conn3x.lock.json has others"),
      ...lockOptions,
      engine("Prepare this engine as well: its init is run"),
      input,
    ],
    load: async () => (await import("./commands/init.ts")).runInit,
  }),
  command({
    name: "validate",
    summary: "Check the configuration, as far as that is possible without a host",
    options: [...variableOptions, engine("Have this engine check the values, other providers' too"), json],
    load: async () => (await import("./commands/validate.ts")).runValidate,
  }),
  command({
    name: "lint",
    summary: "Check the configuration with the analyzers' rules that need no host",
    description:
      "Runs the shipped analyzers and those of the configuration. Reads no state and no host. Exits with 1 when a finding is an error.",
    options: [
      ...variableOptions,
      ...analyzerOptions,
      {
        kind: "value",
        name: "format",
        value: "text|json|sarif",
        check: oneOf("text", "json", "sarif"),
        description: "Print findings as text (default), as JSON, or as SARIF for a code host",
      },
      json,
      flag("strict", "Exit with 1 for warnings too"),
      flag("no-exec", "Start no program on this machine: an analyzer that is code is an error"),
    ],
    load: async () => (await import("./commands/lint.ts")).runLint,
  }),
  command({
    name: "fmt",
    summary: "Rewrite configuration files in their canonical form",
    description:
      "Formats *.circuit.hcl, *.tf, *.tofu, *.tfvars and tests as OpenTofu does. With -check it exits with 3 when a file is not formatted.",
    args: [
      {
        name: "TARGET",
        description: "Files and directories, or - for standard input (default .)",
        many: true,
      },
    ],
    options: [
      flag("check", "Write nothing; exit with 3 when something is not formatted"),
      flag("diff", "Show what changes"),
      flag("list", "Do not list the files that change", true),
      flag("recursive", "Directories below, too"),
      flag("write", "Write nothing", true),
    ],
    isWithoutConfiguration: true,
    load: async () => (await import("./commands/fmt.ts")).runFmt,
  }),
  command({
    name: "compile",
    summary: "Compile circuits into files for OpenTofu and Terraform",
    options: [
      flag("check", "Write nothing; fail when an output is not up to date"),
      {
        kind: "value",
        name: "format",
        value: "hcl|json",
        check: oneOf("hcl", "json"),
        description: "Form of the outputs (default hcl)",
      },
      {
        kind: "value",
        name: "out",
        value: "DIR",
        description: "Directory of the outputs (default: beside the circuits)",
      },
    ],
    load: async () => (await import("./commands/compile.ts")).runCompile,
  }),
];

/** The commands that work on what is stored. */
const storedCommands: readonly Command[] = [
  command({
    name: "show",
    summary: "Show the state, or a saved plan",
    args: [{ name: "PLANFILE", description: "A plan that plan -out saved; without it the state is shown" }],
    options: [
      state,
      stateEngine,
      ...shownPlanOptions,
      flag("json", "Print JSON in the form of tofu show -json; sensitive values are in it"),
    ],
    load: async () => (await import("./commands/show.ts")).runShow,
  }),
  command({
    name: "output",
    summary: "Show the outputs of the last apply",
    args: [{ name: "NAME", description: "One output, even a sensitive one; without it all that are not" }],
    options: [
      state,
      stateEngine,
      flag("json", "Print JSON; sensitive values are in it"),
      flag("raw", "Print a text, number or boolean as it is, without a line end"),
    ],
    load: async () => (await import("./commands/output.ts")).runOutput,
  }),
  command({
    name: "import",
    summary: "Take an existing object on a host into the state",
    description:
      "What it is to be must be configured. Nothing is done on the host; the next plan says what it would change. An import block does the same with a plan.",
    args: [
      {
        name: "ADDRESS",
        description: 'Where it goes: conn3x_file.web__config["web1"]',
        required: true,
        ...namesInstance,
      },
      {
        name: "ID",
        description:
          "What it is: CIRCUIT/HOST:IDENTITY, such as web/web1:/etc/motd or web/web1:nginx, or ssh://USER@ADDRESS:PORT/IDENTITY. IDENTITY is a path, or the name of a package or service",
        required: true,
      },
    ],
    options: [
      ...variableOptions,
      state,
      input,
      ...lockOptions,
      engine("Import with this engine, Conn3x's provider attached"),
      askBecomePass,
      ...hostLogOptions,
    ],
    load: async () => (await import("./commands/import.ts")).runImport,
  }),
  ...stateCommands,
  command({
    name: "force-unlock",
    summary: "Remove a lock that a run has left on the state",
    description:
      "A lock of a run that was killed on this machine is taken over by itself where the state is in a file, and in PostgreSQL it goes with the run. What is left is another machine's lock, or one at an HTTP server. The message that the state is locked names the id. Never end the lock of a run that goes on.",
    args: [{ name: "LOCK_ID", description: "As that message says it", required: true }],
    options: [
      state,
      engine("Have this engine end it, wherever it has the state"),
      flag("force", "Do not ask"),
    ],
    load: async () => (await import("./commands/force-unlock.ts")).runForceUnlock,
  }),
  command({
    name: "console",
    summary: "Evaluate expressions, with the stored resources",
    description: "Reads an expression a line. On a terminal, exit ends it.",
    options: [...variableOptions, state, engine("Have this engine's own console evaluate them")],
    load: async () => (await import("./commands/console.ts")).runConsole,
  }),
  command({
    name: "graph",
    summary: "Print the dependencies of resources for Graphviz",
    options: [],
    load: async () => (await import("./commands/graph.ts")).runGraph,
  }),
];

const otherCommands: readonly Command[] = [
  command({
    name: "kinds",
    summary: "Show the kinds of steps and handlers, or one with its settings and an example",
    args: [
      { name: "KIND", description: "What a step has: file, package, service; without it all are listed" },
    ],
    options: [],
    load: async () => (await import("./commands/kinds.ts")).runKinds,
  }),
  ...circuitsCommands,
  command({
    name: "demo",
    summary: "Show plan, apply, drift and destroy on a throw-away host; leaves nothing behind",
    options: [],
    isWithoutConfiguration: true,
    load: async () => (await import("./commands/demo.ts")).runDemo,
  }),
  command({
    name: "completion",
    summary: "Print a completion script for a shell",
    description:
      "bash: source <(conn3x completion bash). zsh: source <(conn3x completion zsh), after compinit. fish: conn3x completion fish | source.",
    args: [{ name: "SHELL", description: "bash, zsh or fish", required: true }],
    options: [],
    isWithoutConfiguration: true,
    load: async () => (await import("./commands/completion.ts")).runCompletion,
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
  { name: "state", summary: "Show or change the state without the hosts" },
  { name: "circuits", summary: "List, show or copy the ready-made circuits" },
  { name: "plugin", summary: "Write and test your own step kind" },
];

/** Everything that `conn3x` can be asked to do. */
export const commandSet: CommandSet = {
  commands: [
    ...configurationCommands,
    ...hostCommands,
    ...storedCommands,
    ...pluginCommands,
    ...otherCommands,
  ],
  groups,
  globals: globalOptions,
};
