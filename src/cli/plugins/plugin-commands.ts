/** @module Declares the `conn3x plugin` subcommands for plug-in authors. */
import { type CommandDefinition, command } from "../command.ts";
import { checkDuration, oneOf } from "../command-line/option.ts";

export const pluginCommands: readonly CommandDefinition[] = [
  command({
    name: "plugin new",
    summary: "Generate a plug-in for a new kind of step, including tests",
    description:
      "For TypeScript, this command creates an npm package in the directory conn3x-kind-NAME. For Python or Go, it creates a program in the directory conn3x-resource-NAME.",
    args: [
      {
        name: "NAME",
        description: "Name of the new step kind. Steps use this name as the block type",
        required: true,
      },
    ],
    options: [
      {
        kind: "value",
        name: "language",
        value: "NAME",
        check: oneOf("typescript", "python", "go"),
        description: "Language of the template: typescript (default), python or go",
      },
    ],
    isWithoutConfiguration: true,
    load: async () => (await import("./new.ts")).runPluginNew,
  }),
  command({
    name: "plugin test",
    summary: "Run the conformance tests against a plug-in executable (preview)",
    description:
      "The tests check the step lifecycle and the handling of faults. The plug-in's operations run on the local machine with your privileges, unless the test case file specifies a host.",
    args: [
      { name: "PROGRAM", description: "Path of the plug-in, such as ./conn3x-resource-NAME", required: true },
    ],
    options: [
      {
        kind: "value",
        name: "cases",
        value: "FILE",
        description: "File with the test cases (default: conformance.json next to the plug-in)",
      },
      {
        kind: "value",
        name: "silence",
        value: "DURATION",
        check: checkDuration,
        description:
          "How long the idle test waits before it checks that the plug-in still responds (default 60s)",
      },
    ],
    isWithoutConfiguration: true,
    load: async () => (await import("./conformance.ts")).runPluginTest,
  }),
];
