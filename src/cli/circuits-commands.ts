/**
 * @module Declares the `conn3x circuits` subcommands, which list, show and copy the reusable modules ("ready-made
 * circuits") that ship with Conn3x.
 */
import { type CommandDefinition, command } from "./command.ts";

const nameArgument = {
  name: "NAME",
  description: "Name of a ready-made circuit, such as nginx",
  required: true,
};

export const circuitsCommands: readonly CommandDefinition[] = [
  command({
    name: "circuits list",
    summary: "List the ready-made circuits",
    options: [],
    isWithoutConfiguration: true,
    load: async () => (await import("./commands/circuits.ts")).runCircuitsList,
  }),
  command({
    name: "circuits show",
    summary: "Show the usage, variables and outputs of a ready-made circuit",
    args: [nameArgument],
    options: [],
    isWithoutConfiguration: true,
    load: async () => (await import("./commands/circuits.ts")).runCircuitsShow,
  }),
  command({
    name: "circuits copy",
    summary: "Copy a ready-made circuit to customise it or pin its version",
    description:
      "After you copy the circuit, set the source of your module block to the path of the copy. Switching to the copy does not change the hosts.",
    args: [
      nameArgument,
      { name: "DIR", description: "Destination directory, which must not exist yet (default modules/NAME)" },
    ],
    options: [],
    isWithoutConfiguration: true,
    load: async () => (await import("./commands/circuits.ts")).runCircuitsCopy,
  }),
];
