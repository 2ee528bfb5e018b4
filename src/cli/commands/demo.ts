/** @module Implements `conn3x demo`, which demonstrates the workflow on a temporary host. */

import type { CommandContext, ExitCode } from "../command.ts";
import type { GlobalOption } from "../command-line/shared-options.ts";
import { runWalkthrough } from "../demo/demo.ts";

export function runDemo({ terminal, options, cli }: CommandContext<GlobalOption>): Promise<ExitCode> {
  const colorOptions = options.flag("no-color") ? ["-no-color"] : [];
  return runWalkthrough({ ...terminal, conn3x: (args) => cli.run([...args, ...colorOptions]) });
}
