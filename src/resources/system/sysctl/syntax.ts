/**
 * @module Names, values and files of kernel parameters: sysctl.d(5).
 */
import { splitWords } from "../../framework/index.ts";

const swapSeparators = (name: string): string => name.replace(/[./]/g, (one) => (one === "." ? "/" : "."));

/** The first separator decides which of `.` and `/` separates: `net/ipv4/conf/eth0.2` is `net.ipv4.conf.eth0/2`. */
export const dottedName = (name: string): string => (/^[^.]*\//.test(name) ? swapSeparators(name) : name);

export const procPath = (name: string): string => `/proc/sys/${swapSeparators(dottedName(name))}`;

/** The kernel prints tabs between numbers that were written with spaces. */
export const normalizeValue = (value: string): string => splitWords(value).join(" ");

/** @returns the dotted name and the value; undefined for a comment */
export function parseAssignment(line: string): readonly [name: string, value: string] | undefined {
  const [, name, value = ""] = /^\s*-?([^#;=\s][^=\s]*)\s*=(.*)/.exec(line) ?? [];
  return name === undefined ? undefined : [dottedName(name), value.trim()];
}

/** Values by dotted name; the last assignment wins. */
export const parseAssignments = (text: string): ReadonlyMap<string, string> =>
  new Map(
    text
      .split("\n")
      .map(parseAssignment)
      .filter((one) => one !== undefined),
  );
