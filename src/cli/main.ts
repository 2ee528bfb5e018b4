/** @module The entry point of the `conn3x` executable. */

import { join } from "node:path";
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
    const { requireCached } = await import("../platform/v8/code-cache.ts");
    const commands = requireCached<typeof import("./cli.ts")>(join(__dirname, "conn3x-commands.cjs"));
    process.exitCode = await commands.exports.runCli(argv);
    // Save V8's code cache to speed up later starts. An apply is the best time to do so, because it exercises most of
    // the code.
    if (process.exitCode === 0 && argv.includes("apply")) commands.save();
  } catch (error) {
    reportDefect(error);
    process.exitCode = 1;
  }
}

function reportDefect(error: unknown): void {
  process.stderr.write(formatUnexpectedError(error, process.env.CONN3X_TRACE === "1"));
}
