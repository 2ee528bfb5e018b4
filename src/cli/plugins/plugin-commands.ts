/**
 * @module The commands for people who write plug-ins.
 */
import { type Command, command } from "../command.ts";
import { duration, oneOf } from "../command-line/option.ts";

export const pluginCommands: readonly Command[] = [
  command({
    name: "plugin new",
    summary: "Write a working step kind with its tests, to start from",
    description:
      "A kind in TypeScript is an npm package in the new directory conn3x-kind-NAME. A kind in Python or Go is a program in conn3x-resource-NAME.",
    args: [{ name: "NAME", description: "Name of the kind: its block in a step", required: true }],
    options: [
      {
        kind: "value",
        name: "language",
        value: "NAME",
        check: oneOf("typescript", "python", "go"),
        description: "typescript (default), python or go",
      },
    ],
    isWithoutConfiguration: true,
    load: async () => (await import("./new.ts")).runPluginNew,
  }),
  command({
    name: "plugin test",
    summary: "Hold a step kind's program to the contract, and to faults",
    description:
      "Its operations are carried out on this machine with your rights, unless the file of cases names a host.",
    args: [{ name: "PROGRAM", description: "Its path: ./conn3x-resource-NAME", required: true }],
    options: [
      {
        kind: "value",
        name: "cases",
        value: "FILE",
        description: "The objects to test with (default conformance.json beside the program)",
      },
      {
        kind: "value",
        name: "silence",
        value: "DURATION",
        check: duration,
        description: "How long it is left without a call (default 60s)",
      },
    ],
    isWithoutConfiguration: true,
    load: async () => (await import("./conformance.ts")).runPluginTest,
  }),
];
