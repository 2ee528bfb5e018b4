/**
 * @module `data "conn3x_command"`: what a command prints on a host.
 */

import { dataSchema, dataSource } from "../../framework/data-source.ts";
import { nothingToRead } from "../../framework/nothing-to-read.ts";
import { checkCommand } from "./check.ts";
import { resultOf, runCommand } from "./operation.ts";
import { commandSchema } from "./schema.ts";
import { commandSettings } from "./settings.ts";

const { stdout, stderr, exit_code } = commandSchema.attributes;

export const commandData = dataSource({
  type: "conn3x_command",
  example: `data "conn3x_command" "kernel" {
  run = "uname -r"

  ssh {
    address = "db1.example.org"
  }
}`,
  schema: dataSchema("The output of a command. Every plan runs it, so it must change nothing.", {
    ...commandSettings(),
    stdout: {
      ...stdout!,
      describe: "Standard output, at most the last 256 KiB; null if `sensitive` is set.",
    },
    stderr: { ...stderr!, describe: "Standard error, like `stdout`." },
    exit_code: { ...exit_code!, describe: "Exit status: one of `success_codes`." },
  }),
  check: checkCommand,
  facts: nothingToRead,
  run: (config) => [runCommand(config)],
  result(config, _, [answer]) {
    const { ran: _ran, ...result } = resultOf(config, answer!);
    return result;
  },
});
