/** @module Declares `conn3x test`. */
import { type CommandDefinition, command } from "../command.ts";
import { askBecomePass, flag, hostLogOptions, variableOptions } from "../command-line/shared-options.ts";

export const testCommand: CommandDefinition = command({
  name: "test",
  summary: "Run the tests of a module on mock hosts or in containers",
  description:
    "This command runs the *.circuittest.hcl files in the working directory and in its tests directory. After each apply, it checks that the next plan is empty. It never reads or writes the state, the history or the backend. With -untrusted, only mock hosts are allowed. The exit code is 1 if a test fails or if there are no tests.",
  options: [
    {
      kind: "list",
      name: "filter",
      value: "FILE",
      description: "Run only this test file, such as tests/plan.circuittest.hcl. Can be repeated",
    },
    flag(
      "verbose",
      "Show the plan and the warnings of each run, and everything that remains after the destroy",
    ),
    flag("json", "Print JSON lines in the format of tofu test -json"),
    { kind: "value", name: "junit-xml", value: "FILE", description: "Also write the results as JUnit XML" },
    flag("keep", "Leave the hosts as the last run left them, and print the commands to enter the containers"),
    ...variableOptions,
    askBecomePass,
    ...hostLogOptions,
  ],
  load: async () => (await import("../commands/test.ts")).runTest,
});
