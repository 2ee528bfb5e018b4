/**
 * @module Represents the result of a call as its console output and its sensitivity. The console prints "(known after
 * apply)" for any unknown value, even a sensitive one. To detect sensitivity, the value is passed to a `contains` call
 * that always succeeds and whose result inherits the mark.
 */
import { readFileSync } from "node:fs";
import { buildVariants, literalCall } from "./variants.ts";

export interface CallResult {
  readonly shown: string;
  readonly isSecret: boolean;
}

/** The prefix of a sensitive result in the recorded results. */
const mark = "secret: ";

export const formatCallResult = ({ shown, isSecret }: CallResult): string => (isSecret ? mark : "") + shown;

export const parseCallResult = (text: string): CallResult => ({
  shown: text.replace(mark, ""),
  isSecret: text.startsWith(mark),
});

export const buildSensitivityProbe = (expression: string): string => `contains(["@", ${expression}], "@")`;

export const isSecret = (answer: string): boolean => answer === "(sensitive value)";

/** One call for each mode of each function. All arguments are literals. */
export const calls = readFileSync(new URL("calls.txt", import.meta.url), "utf8")
  .trimEnd()
  .split("\n");

/**
 * Returns a call followed by its variants with sensitive and unknown arguments.
 * @throws Error if an argument is not a literal
 */
export function expandCall(text: string): readonly string[] {
  const call = literalCall(text);
  if (call === undefined) throw new Error(`${text} is not a call with literal arguments`);
  return [text, ...buildVariants(call)];
}
