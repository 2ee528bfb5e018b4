/**
 * @module Extracts the JSON from the output of an external engine.
 */
import { type Json, parseJsonParts, type WantedJson } from "../../../values/json/json-text.ts";

/** The JSON in what a command printed: warnings about the engine's own configuration may come before it. */
export function jsonPart(output: string): string {
  const start = /^\{/m.exec(output)?.index ?? 0;
  return output.slice(start);
}

/**
 * {@link jsonPart}, read; undefined where there is none.
 *
 * @param wanted what of it; unless given all
 */
export function parsedPart(output: string, wanted: WantedJson = true): Json | undefined {
  try {
    return parseJsonParts(jsonPart(output), wanted);
  } catch {
    return undefined;
  }
}
