/**
 * @module The program `conn3x`.
 */

import { join } from "node:path";
import { versionText } from "./commands/version.ts";
import { formatUnexpectedError } from "./terminal/unexpected-error.ts";

void main(process.argv.slice(2));

async function main(argv: readonly string[]): Promise<void> {
  // `conn3x version` is what shells and scripts call often: it loads no more than it prints.
  if (argv.length === 1 && /^(?:version|--?version)$/.test(argv[0]!)) {
    process.stdout.on("error", () => process.exit(1)).write(versionText());
    return;
  }
  // Rejections that nobody waits for come here too.
  process.on("uncaughtException", (error) => {
    reportDefect(error);
    process.exit(1);
  });
  try {
    const { requireCached } = await import("../platform/v8/code-cache.ts");
    const commands = requireCached<typeof import("./cli.ts")>(join(__dirname, "conn3x-commands.cjs"));
    process.exitCode = await commands.exports.runCli(argv);
    // Applies call most of the functions that any command calls.
    if (process.exitCode === 0 && argv.includes("apply")) commands.save();
  } catch (error) {
    reportDefect(error);
    process.exitCode = 1;
  }
}

function reportDefect(error: unknown): void {
  process.stderr.write(formatUnexpectedError(error, process.env.CONN3X_TRACE === "1"));
}
