/** @module Declares the `conn3x state` subcommands, which inspect or modify the state without connecting to hosts. */
import { type CommandDefinition, command } from "../command.ts";
import {
  engine,
  flag,
  limit,
  lockOptions,
  showSensitive,
  state,
  stateEngine,
  variableOptions,
} from "../command-line/shared-options.ts";
import { instanceNameParser } from "./instance-name.ts";

const dryRun = flag("dry-run", "Show the changes without modifying the state");

const stateEditEngine = engine("Engine to use for modifying the state");

/** The options that select hosts. Variables are needed only for the groups of the hosts and for encryption. */
const hostOptions = [limit, ...variableOptions] as const;

const address = {
  name: "ADDRESS",
  description:
    'Name of a step, handler or module, such as web/config, or an address, such as conn3x_file.web__config["web1"]. A name or a resource address selects all of its instances',
  ...instanceNameParser,
};

export const stateCommands: readonly CommandDefinition[] = [
  command({
    name: "state list",
    summary: "List the instances in the state",
    args: [{ ...address, many: true }],
    options: [
      state,
      stateEngine,
      ...hostOptions,
      {
        kind: "value",
        name: "id",
        value: "VALUE",
        description:
          "List only the steps that manage this path, package, user or unit, with the names that plans use",
      },
      flag(
        "secrets",
        "List only the instances and outputs that hold sensitive values, with the names of those attributes",
      ),
    ],
    load: async () => (await import("../commands/state.ts")).runStateList,
  }),
  command({
    name: "state show",
    summary: "Show the attributes of instances in the state",
    args: [{ ...address, required: true, many: true }],
    options: [state, stateEngine, ...hostOptions, showSensitive],
    load: async () => (await import("../commands/state.ts")).runStateShow,
  }),
  command({
    name: "state rm",
    summary: "Remove instances from the state",
    description:
      "The objects stay on the hosts. If an instance is still in the configuration, the next plan proposes to create it again.",
    args: [{ ...address, required: true, many: true }],
    options: [state, stateEditEngine, ...lockOptions, ...hostOptions, dryRun],
    load: async () => (await import("../commands/state.ts")).runStateRm,
  }),
  command({
    name: "state mv",
    summary: "Move instances to a different address",
    description: "Use this command if you renamed a step and did not add a moved block.",
    args: [
      { ...address, name: "SOURCE", required: true },
      {
        ...address,
        name: "DESTINATION",
        description: "New step name or address, which must have the same resource type",
        required: true,
      },
    ],
    options: [state, stateEditEngine, ...lockOptions, ...hostOptions, dryRun],
    load: async () => (await import("../commands/state.ts")).runStateMv,
  }),
  command({
    name: "state backup",
    summary: "Save a private copy of the state",
    description:
      "The copy has mode 0600, is encrypted if the state is, and is ignored by Git. Its format is not upgraded. To restore it, use state push.",
    args: [
      { name: "PATH", description: "New file to write. Defaults to terraform.tfstate.WORKSPACE-TIME.backup" },
    ],
    options: [state, stateEngine, ...variableOptions],
    load: async () => (await import("./state-backup.ts")).runStateBackup,
  }),
  command({
    name: "state pull",
    summary: "Print the raw state to standard output",
    description: "The output is never encrypted. To keep a copy, use state backup.",
    options: [state, stateEngine, ...variableOptions],
    load: async () => (await import("../commands/state.ts")).runStatePull,
  }),
  command({
    name: "state push",
    summary: "Replace the stored state with a state file",
    description:
      "A state with a different lineage, an older serial, or the same serial and different content is rejected unless you pass -force. A push that changes the content raises the serial.",
    args: [{ name: "PATH", description: "State file to push, or - for standard input", required: true }],
    options: [
      state,
      stateEditEngine,
      ...lockOptions,
      ...variableOptions,
      flag("force", "Push the state even if it has a different lineage or is not newer"),
    ],
    load: async () => (await import("../commands/state.ts")).runStatePush,
  }),
  command({
    name: "state discard-journal",
    summary: "Discard the journal of an interrupted run",
    description:
      "Use this command if the journal is corrupt or no longer matches the state. The state and the hosts stay unchanged. Review the next plan, because commands from the interrupted run may run again.",
    options: [
      state,
      stateEditEngine,
      ...lockOptions,
      ...variableOptions,
      flag("force", "Discard the journal even if it can be recovered"),
    ],
    load: async () => (await import("../commands/state.ts")).runStateDiscardJournal,
  }),
];
