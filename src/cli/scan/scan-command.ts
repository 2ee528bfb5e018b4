/** @module Declares `conn3x scan`. */

import { parseDestination } from "../ad-hoc/host-source-options.ts";
import { command } from "../command.ts";
import { scanOptions } from "./scan-options.ts";

export const scanCommand = command({
  name: "scan",
  summary: "Write a circuit that reproduces existing hosts",
  description:
    "This command reads the hosts, and writes a circuit and the report SCAN.md. It changes no host, and never overwrites files. " +
    "For hosts that run different services, it writes a shared circuit and one for each purpose. " +
    "It replaces the secrets that it recognises with variables, but it can miss some, so review the files that the report lists before you commit them. " +
    "For hosts of the configuration in the working directory, it adds a circuit with only the missing steps. " +
    "It then plans the result with -adopt. The exit code is 2 if that plan fails or would change a host.",
  args: [
    {
      name: "HOST",
      description:
        "[USER@]ADDRESS[:PORT], an alias from ~/.ssh/config, or the name of a host in the configuration",
      required: true,
      many: true,
      check: (text) =>
        parseDestination(text) ? undefined : `must have the form [USER@]ADDRESS[:PORT], not "${text}"`,
    },
  ],
  options: scanOptions,
  load: async () => (await import("./run-scan.ts")).runScan,
});
