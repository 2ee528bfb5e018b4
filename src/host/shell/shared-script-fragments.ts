/**
 * @module Keeps a registry of long shell fragments that many scripts share. Each fragment is sent to the host only once
 * per connection. The persistent shell stores it in a variable, or in a function if it is a library.
 */
import { quote, type Script } from "./script.ts";

export interface SharedFragment {
  /** The shell code, escaped for use in single quotes. */
  readonly escaped: string;
  /** The unescaped code of a library. */
  readonly library?: string;
}

const fragments: SharedFragment[] = [];

/** The registered shell fragments. The list is append-only, so an index is a stable ID. */
export const sharedFragments: readonly SharedFragment[] = fragments;

const escapeQuotes = (text: string): string => quote(text).slice(1, -1);

/**
 * Registers shared shell code so that it is sent to the host only once per connection, and returns it unchanged. Call
 * it at module load time.
 */
export function registerFragment(fragment: Script): Script {
  fragments.push({ escaped: escapeQuotes(fragment.text) });
  return fragment;
}

/**
 * Like {@link registerFragment}, for code that only defines functions and variables. The host also parses it only once.
 * The code must contain a single quote, so that a copy which a script quotes for another shell is not mistaken for it.
 */
export function registerLibrary(library: Script): Script {
  const code = library.text.trim();
  if (!code.includes("'")) throw new Error("a shared library must contain a single quote");
  fragments.push({ escaped: escapeQuotes(code), library: code });
  return library;
}
