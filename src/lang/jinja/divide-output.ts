/**
 * @module Finds the public parts of a rendered file. The template runs a second time with a marker of the kind `sensitive`
 * in place of each secret, so the text that it outputs then cannot depend on a secret.
 */
import { concatenateDivisions } from "../../values/secrets/division.ts";
import type { Division } from "../../values/value.ts";
import { capture, Marker } from "./python/marker.ts";
import type { Value } from "./python/value.ts";
import { countFinalNewlines, formatOutput } from "./runtime/output.ts";

/**
 * Divides the output of a template.
 *
 * @param output the values that the template outputs with its secrets
 * @param publicOutput the values that it outputs without them
 * @returns undefined if the secrets have affected the course of the template
 */
export function divideOutput(output: readonly Value[], publicOutput: readonly Value[]): Division | undefined {
  if (output.length !== publicOutput.length) return undefined;
  const divisions: Division[] = [];
  for (const [index, value] of output.entries()) {
    const text = formatOutput(value);
    const publicText = capture(() => formatOutput(publicOutput[index]!));
    if (publicText instanceof Marker) divisions.push(["", text, ""]);
    else if (publicText === text) divisions.push([text]);
    else return undefined;
  }
  return concatenateDivisions(divisions);
}

/** Does what `restoreNewlines` does. The restored newlines are public, even if a secret has supplied them. */
export function restorePublicNewlines(division: Division, source: string): Division {
  const wanted = countFinalNewlines(source);
  const last = division.at(-1)!;
  const missing = Math.max(wanted - countFinalNewlines(last), 0);
  const parts = division.with(-1, last + "\n".repeat(missing));
  if (division.length === 1 || countFinalNewlines(last) < last.length) return parts;
  const secret = division.at(-2)!;
  return parts.with(-2, secret.slice(0, secret.length - Math.min(countFinalNewlines(secret), missing)));
}
