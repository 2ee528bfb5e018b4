/** @module Defines the `conn3x_command` data source, which runs a command on a host and returns its output. */

import { defineDataSource, emptyQuery, maskedResult } from "../../framework/index.ts";
import { configuredCommand, runCommand, toResultAttributes } from "./operation.ts";
import { commandStepSettings } from "./schema.ts";
import { commandSettings } from "./settings.ts";
import { checkCommand } from "./validate-settings.ts";

const { stdout, stderr, exit_code } = commandStepSettings;
const incomplete = maskedResult('It contains a secret. Use a query with "sensitive = true" instead.');

export const commandData = defineDataSource({
  name: "command",
  example: `data "conn3x_command" "kernel" {
  run = "uname -r"

  ssh = {
    address = "db1.example.org"
  }
}`,
  description:
    "Runs a command on a host and returns its output. The command runs during every plan, so it must not change anything. A data source cannot have write-only settings, so its `secret_environment` and `stdin` are stored in the state.",
  settings: {
    ...commandSettings(),
    stdout: {
      ...stdout,
      incomplete,
      availableIf: { setting: "sensitive", is: false, advice: 'Use a query and its "sensitive_stdout".' },
      description:
        "The standard output of the command, which must not exceed 16 MiB. With `sensitive`, a reference to it is an error.",
    },
    stderr: {
      ...stderr,
      incomplete,
      description: "The standard error of the command, with the same limits as `stdout`.",
    },
    exit_code: {
      ...exit_code,
      description: "The exit status of the command, which is one of `success_codes`.",
    },
  },
  validate: checkCommand,
  query: emptyQuery,
  run: ({ settings, isSet }) => [
    { ...runCommand(configuredCommand(settings, isSet)), truncatesOutput: false },
  ],
  result({ settings, responses: [response] }) {
    const { ran: _ran, ...result } = toResultAttributes(settings, response!, (whole) => whole);
    return result;
  },
});
