/** @module The entry point of the `conn3x` executable. */

import { createRequire } from "node:module";
import { versionText } from "./commands/version.ts";
import { formatUnexpectedError } from "./terminal/unexpected-error.ts";

void main(process.argv.slice(2));

async function main(argv: readonly string[]): Promise<void> {
  // Shells and scripts call `conn3x version` often, so handle it without loading the other commands.
  if (argv.length === 1 && /^(?:version|--?version)$/.test(argv[0]!)) {
    process.stdout.on("error", () => process.exit(1)).write(versionText());
    return;
  }
  // Node.js also passes unhandled promise rejections to this handler.
  process.on("uncaughtException", (error) => {
    reportDefect(error);
    process.exit(1);
  });
  try {
    const commands: typeof import("./packed-cli.ts") = createRequire(__filename)("./conn3x-commands.cjs");
    process.exitCode = await commands.runCli(argv);
    // A failed run has executed little of its command.
    if (process.exitCode !== 1) commands.saveCodeCache();
  } catch (error) {
    reportDefect(error);
    process.exitCode = 1;
  }
}

function reportDefect(thrown: unknown): void {
  // If a `using` block fails and so does its cleanup, the wrapper has no useful message.
  const error = thrown instanceof SuppressedError ? thrown.error : thrown;
  process.stderr.write(formatUnexpectedError(error, process.env.CONN3X_TRACE === "1"));
}
