/**
 * @module `data "conn3x_command"`: what a command prints on a host.
 */

import { defineDataSource, nothingToRead } from "../../framework/index.ts";
import { checkCommand } from "./check.ts";
import { configuredCommand, resultOf, runCommand } from "./operation.ts";
import { commandStepSettings } from "./schema.ts";
import { commandSettings } from "./settings.ts";

const { stdout, stderr, exit_code } = commandStepSettings;

export const commandData = defineDataSource({
  name: "command",
  example: `data "conn3x_command" "kernel" {
  run = "uname -r"

  ssh {
    address = "db1.example.org"
  }
}`,
  description: "The output of a command. Every plan runs it, so it must change nothing.",
  settings: {
    ...commandSettings(),
    stdout: {
      ...stdout,
      description: "Standard output, at most the last 256 KiB; null if `sensitive` is set.",
    },
    stderr: { ...stderr, description: "Standard error, like `stdout`." },
    exit_code: { ...exit_code, description: "Exit status: one of `success_codes`." },
  },
  validate: checkCommand,
  query: nothingToRead,
  run: ({ settings, isSet }) => [runCommand(configuredCommand(settings, isSet))],
  result({ settings, responses: [response] }) {
    const { ran: _ran, ...result } = resultOf(settings, response!);
    return result;
  },
});
