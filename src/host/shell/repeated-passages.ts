/**
 * @module Long passages of shell text that many scripts contain. A connection sends each of them only once, in a variable.
 */
import { quote, type Script } from "./script.ts";

const passages: string[] = [];

/** The registered passages, as they stand between single quotes. The list only grows, so an index identifies a passage. */
export const repeatedPassages: readonly string[] = passages;

/** Registers a constant of a module as such a passage, and returns it unchanged. */
export function sentOnce(passage: Script): Script {
  passages.push(quote(passage.text).slice(1, -1));
  return passage;
}
