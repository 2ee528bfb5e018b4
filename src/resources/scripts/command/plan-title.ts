/** @module Formats a command's title and its `creates`, `unless` and `only_if` conditions for display in a plan. */

import { type Displayed, quote } from "../../framework/index.ts";
import { abbreviateScript } from "./abbreviate-script.ts";
import type { CommandStepSettings } from "./schema.ts";
import type { CommonCommandSettings } from "./settings.ts";

/** Returns the title of a command in a plan, which abbreviates its `run`, `argv` or `script` to one line. */
export function commandTitle({
  settings: { run, argv, script, interpreter },
}: {
  readonly settings: Displayed<CommonCommandSettings>;
}): string {
  if (typeof run === "string") return abbreviateScript(run);
  if (typeof argv === "string") return argv;
  if (Array.isArray(argv))
    return argv.map((word) => (typeof word === "string" ? quote(abbreviateScript(word)) : "…")).join(" ");
  if (typeof script !== "string") return "";
  const words = Array.isArray(interpreter) ? interpreter.join(" ") : "/bin/sh";
  return `${words}: ${abbreviateScript(script)}`;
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
    ...(typeof unless === "string" ? [`unless ${abbreviateScript(unless)}`] : []),
    ...(typeof only_if === "string" ? [`only if ${abbreviateScript(only_if)}`] : []),
  ].join(", ");
