/**
 * @module Keeps a registry of long shell fragments that many scripts share. Each fragment is sent to the host only once
 * per connection and is then cached in a shell variable.
 */
import { quote, type Script } from "./script.ts";

const fragments: string[] = [];

/**
 * The registered shell fragments, escaped for use in single quotes. The list is append-only, so an index is a stable
 * ID.
 */
export const sharedFragments: readonly string[] = fragments;

/**
 * Registers shared shell code so that it is sent to the host only once per connection, and returns it unchanged. Call
 * it at module load time.
 */
export function registerFragment(fragment: Script): Script {
  fragments.push(quote(fragment.text).slice(1, -1));
  return fragment;
}
