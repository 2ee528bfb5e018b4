/** @module Splits divided strings into lines, and masks the text that has no division of its own. */
import type { Division } from "../value-representation.ts";
import { concatenateDivisions, isOneSecret, isSecretPart } from "./division.ts";

/** Shorter secrets occur in unrelated lines too often. */
const minSecretLength = 4;

/** Splits a division at its public line breaks, so that a secret of any number of lines stays within one line. */
export function splitLines(division: Division): readonly Division[] {
  const lines: string[][] = [[]];
  for (const [index, part] of division.entries()) {
    const [first, ...others] = isSecretPart(index) ? [part] : part.split("\n");
    lines.at(-1)!.push(first!);
    for (const other of others) lines.push([other]);
  }
  return lines;
}

/** Reverses {@link splitLines}. */
const joinLines = (lines: readonly Division[]): Division =>
  concatenateDivisions(lines.flatMap((line, index) => (index === 0 ? [line] : [["\n"], line])));

export const listSecretParts = (division: Division): readonly string[] =>
  division.filter((_, index) => isSecretPart(index));

/**
 * Returns a function that finds more secrets in the public text of a line: the secrets of the given lines, and whatever
 * follows the beginning of such a line, such as `PASSWORD=`. It is a precaution, which cannot prove that the rest is public.
 */
export function createSecretFinder(known: readonly Division[]): (line: Division) => Division {
  const withSecrets = known.filter((line) => line.length > 1);
  const prefixes = [...new Set(withSecrets.map(([prefix]) => prefix!))].filter((one) => one.trim() !== "");
  const fragments = withSecrets
    .flatMap(listSecretParts)
    .flatMap((secret) => secret.split(/\r?\n/))
    .filter((fragment) => fragment.length >= minSecretLength);
  return (line) => {
    const text = line.join("");
    const publicParts = line.filter((_, index) => !isSecretPart(index));
    const found = fragments.filter((fragment) => publicParts.some((part) => part.includes(fragment)));
    const start = line[0]!;
    const overlapping = prefixes.filter((prefix) => start.length > prefix.length && start.startsWith(prefix));
    if (found.length + overlapping.length === 0) return line;
    const end = Math.min(
      start.length,
      ...found.map((fragment) => text.indexOf(fragment)),
      ...overlapping.map((prefix) => prefix.length),
    );
    return [text.slice(0, end), text.slice(end), ""];
  };
}

/**
 * Divides the text that was found on a host like the versions that Conn3x knows. Only use it if the user has requested
 * the text, because a secret that none of them contains stays public.
 *
 * @param containsSecret checks a line that is not in any known version
 */
export function divideLike(
  text: string,
  versions: readonly Division[],
  containsSecret: (line: string) => boolean,
): Division {
  const known = versions.flatMap(splitLines);
  const byFirstLine = Map.groupBy(known, (line) => line.join("").split("\n", 1)[0]!);
  const findSecrets = createSecretFinder(known);
  const lines: Division[] = [];
  for (let position = 0; position <= text.length;) {
    const end = text.indexOf("\n", position);
    const first = text.slice(position, end === -1 ? undefined : end);
    const matches = (byFirstLine.get(first) ?? []).filter((one) => hasLineAt(text, position, one.join("")));
    let line = matches.find((one) => one.length > 1) ?? matches[0] ?? findSecrets([first]);
    if (matches.length === 0 && containsSecret(line[0]!)) line = ["", first, ""];
    position += line.join("").length + 1;
    // The lines of an edited secret become one, so that their number is not shown.
    if (isOneSecret(line) && lines.length > 0 && isOneSecret(lines.at(-1)!))
      line = ["", `${lines.pop()![1]}\n${line[1]}`, ""];
    lines.push(line);
  }
  return joinLines(lines);
}

const hasLineAt = (text: string, position: number, line: string): boolean =>
  text.startsWith(line, position) && (text[position + line.length] ?? "\n") === "\n";
