/** @module Implements `conn3x plugin test`, which runs the conformance tests against a plug-in program. */

import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { sanitizeText } from "../../diagnostics/terminal-text.ts";
import type * as Suite from "../../sdk/conformance/conformance.ts";
import { parseDuration } from "../../values/duration.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { SingleValueOptionSpec } from "../command-line/option.ts";

export async function runPluginTest({
  terminal,
  options,
  args,
}: CommandContext<SingleValueOptionSpec<"cases" | "silence">>): Promise<ExitCode> {
  const { testPlugin }: typeof Suite = createRequire(__filename)("./conn3x-conformance.cjs");
  const program = args[0]!;
  const cases = options.value("cases") ?? join(dirname(program), "conformance.json");
  const silence = parseDuration(options.value("silence") ?? "60s")! / 1000;
  const { green, red, yellow } = terminal.colors;
  const marks = { passed: green("ok  "), failed: red("FAIL"), skipped: yellow("skip") };
  const counts = { passed: 0, failed: 0, skipped: 0 };
  for await (const { name, outcome, why } of testPlugin({ program, cases, silence })) {
    counts[outcome]++;
    terminal.out(`${marks[outcome]} ${name}\n`);
    if (why !== undefined) terminal.out(`${sanitizeText(why).replace(/^/gm, "     ")}\n`);
  }
  terminal.out(`\n${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped\n`);
  return counts.failed === 0 ? 0 : 1;
}
