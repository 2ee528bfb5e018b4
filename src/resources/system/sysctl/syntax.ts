/** @module Parses the names, values and configuration files of kernel parameters. See sysctl.d(5). */
import { splitWords } from "../../framework/index.ts";

const swapSeparators = (name: string): string => name.replace(/[./]/g, (one) => (one === "." ? "/" : "."));

/**
 * Converts a parameter name to dotted notation. The first separator determines the notation, so `net/ipv4/conf/eth0.2`
 * becomes `net.ipv4.conf.eth0/2`.
 */
export const dottedName = (name: string): string => (/^[^.]*\//.test(name) ? swapSeparators(name) : name);

export const procPath = (name: string): string => `/proc/sys/${swapSeparators(dottedName(name))}`;

/**
 * Collapses the whitespace in a value, because the kernel prints tabs between numbers that were written with spaces.
 */
export const normalizeValue = (value: string): string => splitWords(value).join(" ");

/** Parses a line into a dotted parameter name and a value. Returns undefined if the line is not an assignment. */
export function parseAssignment(line: string): readonly [name: string, value: string] | undefined {
  const [, name, value = ""] = /^\s*-?([^#;=\s][^=\s]*)\s*=(.*)/.exec(line) ?? [];
  return name === undefined ? undefined : [dottedName(name), value.trim()];
}

/**
 * Parses a configuration file into a map from dotted parameter names to values. The last assignment of a parameter
 * wins.
 */
export const parseAssignments = (text: string): ReadonlyMap<string, string> =>
  new Map(
    text
      .split("\n")
      .map(parseAssignment)
      .filter((one) => one !== undefined),
  );
