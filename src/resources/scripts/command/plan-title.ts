/** @module Formats a command's title and its `creates`, `unless` and `only_if` conditions for display in a plan. */

import { type Displayed, quote } from "../../framework/index.ts";
import type { CommandStepSettings } from "./schema.ts";
import type { CommonCommandSettings } from "./settings.ts";

/** Returns the title of a command in a plan: the first line of `run` or `argv`, or the interpreter and line count of `script`. */
export function commandTitle({
  settings: { run, argv, script, interpreter },
}: {
  readonly settings: Displayed<CommonCommandSettings>;
}): string {
  if (typeof run === "string") return summarizeLines(run);
  if (typeof argv === "string") return argv;
  if (Array.isArray(argv))
    return summarizeLines(argv.map((word) => (typeof word === "string" ? quote(word) : "…")).join(" "));
  if (typeof script !== "string") return "";
  const words = Array.isArray(interpreter) ? interpreter.join(" ") : "/bin/sh";
  const lines = script.trim().split("\n").length;
  return `${words} (a script of ${lines} ${lines === 1 ? "line" : "lines"})`;
}

function summarizeLines(text: string): string {
  const lines = text.trim().split("\n");
  const first = lines.find((line) => /^\s*[^#\s]/.test(line))?.trimStart() ?? lines[0]!;
  const more = lines.length - 1;
  return more === 0 ? first : `${first} (and ${more} more ${more === 1 ? "line" : "lines"})`;
}

/**
 * Describes a command's `creates`, `unless` and `only_if` conditions for the plan. They are evaluated during the apply,
 * so earlier steps may change the outcome.
 */
export const describeRunConditions = ({
  settings: { creates, unless, only_if },
}: {
  readonly settings: Displayed<CommandStepSettings>;
}): string =>
  [
    ...(typeof creates === "string" ? [`unless ${creates} exists`] : []),
    ...(typeof unless === "string" ? [`unless ${summarizeLines(unless)}`] : []),
    ...(typeof only_if === "string" ? [`only if ${summarizeLines(only_if)}`] : []),
  ].join(", ");
