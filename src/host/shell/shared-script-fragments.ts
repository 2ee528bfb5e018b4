/**
 * @module Registers long shell fragments that many scripts contain. A connection sends each fragment only once and
 * stores it in a variable.
 */
import { quote, type Script } from "./script.ts";

const fragments: string[] = [];

/**
 * The registered shell fragments, escaped for use in single quotes. The list is append-only, so an index is a stable
 * ID.
 */
export const sharedFragments: readonly string[] = fragments;

/** Registers a module-level script as a fragment that is sent only once per connection, and returns it unchanged. */
export function registerFragment(fragment: Script): Script {
  fragments.push(quote(fragment.text).slice(1, -1));
  return fragment;
}
