/**
 * @module `conn3x circuits …`: the ready-made circuits of the package.
 */
import { type Command, command } from "./command.ts";

const name = { name: "NAME", description: "A ready-made circuit, such as nginx", required: true };

export const circuitsCommands: readonly Command[] = [
  command({
    name: "circuits list",
    summary: "List the ready-made circuits",
    options: [],
    isWithoutConfiguration: true,
    load: async () => (await import("./commands/circuits.ts")).runCircuitsList,
  }),
  command({
    name: "circuits show",
    summary: "Show how a ready-made circuit is used, with its variables and outputs",
    args: [name],
    options: [],
    isWithoutConfiguration: true,
    load: async () => (await import("./commands/circuits.ts")).runCircuitsShow,
  }),
  command({
    name: "circuits copy",
    summary: "Copy a ready-made circuit, to edit it or to keep it at this version",
    description: "Pointing a module's source at the copy changes nothing on the hosts.",
    args: [name, { name: "DIR", description: "A directory that does not exist yet (default modules/NAME)" }],
    options: [],
    isWithoutConfiguration: true,
    load: async () => (await import("./commands/circuits.ts")).runCircuitsCopy,
  }),
];
