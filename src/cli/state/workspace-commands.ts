/** @module Declares the `conn3x workspace` subcommands, which have the names and options of OpenTofu's. */
import { type CommandDefinition, command } from "../command.ts";
import { engine, flag, lockOptions, variableOptions } from "../command-line/shared-options.ts";

const workspaceEngine = engine("Engine to use for accessing the backend");

const name = { name: "NAME", description: "Name of the workspace", required: true };

const load = () => import("../commands/workspace.ts");

export const workspaceCommands: readonly CommandDefinition[] = [
  command({
    name: "workspace list",
    summary: "List the workspaces, and mark the selected one with an asterisk",
    options: [workspaceEngine, ...variableOptions],
    load: async () => (await load()).runWorkspaceList,
  }),
  command({
    name: "workspace show",
    summary: "Print the name of the selected workspace",
    options: [],
    load: async () => (await load()).runWorkspaceShow,
  }),
  command({
    name: "workspace new",
    summary: "Create a workspace with an empty state, and select it",
    args: [name],
    options: [workspaceEngine, ...variableOptions, ...lockOptions],
    load: async () => (await load()).runWorkspaceNew,
  }),
  command({
    name: "workspace select",
    summary: "Select the workspace for later commands in this directory",
    description: "The environment variable TF_WORKSPACE overrides the selection.",
    args: [name],
    options: [
      workspaceEngine,
      ...variableOptions,
      ...lockOptions,
      flag("or-create", "Create the workspace if it does not exist"),
    ],
    load: async () => (await load()).runWorkspaceSelect,
  }),
  command({
    name: "workspace delete",
    summary: "Delete a workspace and its state",
    description: "No host is changed. The default workspace and the selected workspace cannot be deleted.",
    args: [name],
    options: [
      workspaceEngine,
      ...variableOptions,
      ...lockOptions,
      flag("force", "Delete the workspace even if its state contains resources"),
    ],
    load: async () => (await load()).runWorkspaceDelete,
  }),
];
