import { spend, stepCost } from "../python/budget.ts";
import { fail, failUnsupported } from "../python/marker.ts";
import { strip } from "../python/whitespace.ts";

const space = "[ \\t-\\r]";
const letter = "(?:(?!\\p{Nd})[\\p{L}\\p{N}_])";
const word = "[\\p{L}\\p{N}_]";
const beforeDash = `(?<=[\\p{L}\\p{N}_!"'&.,?])`;
/** The places inside a word at which Python's `textwrap` may break: after a hyphen, and around a dash. */
const hyphenBreak = `(?<=${letter}(?:-?${letter})-)(?=${letter}-?${letter})|${beforeDash}(?=-{2,80}${word})|(?=${word})(?<=${beforeDash}-{2,80})`;

/** Wraps one line like Python's `textwrap.wrap`, without expanding tabs. */
export function wrapText(
  text: string,
  width: number,
  breaksWords: boolean,
  breaksAtHyphens: boolean,
): string[] {
  if (width <= 0) fail("The width must be positive.");
  if (/[\ud800-\udbff]/.test(text))
    failUnsupported("Wrapping characters outside the Basic Multilingual Plane");
  spend(text.length * stepCost);
  const boundary = new RegExp(`(${space}+)${breaksAtHyphens ? `|${hyphenBreak}` : ""}`, "u");
  const chunks = text.split(boundary).filter(Boolean).reverse();
  const lines: string[] = [];
  while (chunks.length > 0) {
    if (lines.length > 0 && strip(chunks.at(-1)!) === "") chunks.pop();
    const line: string[] = [];
    let room = width;
    while (chunks.length > 0 && chunks.at(-1)!.length <= room) {
      room -= chunks.at(-1)!.length;
      line.push(chunks.pop()!);
    }
    const long = chunks.at(-1) ?? "";
    spend(long.length / 16);
    if (long.length > width && breaksWords && room > 0) {
      const hyphen = breaksAtHyphens ? long.lastIndexOf("-", room - 1) : -1;
      const end = hyphen > 0 && /[^-]/.test(long.slice(0, hyphen)) ? hyphen + 1 : room;
      line.push(long.slice(0, end));
      chunks[chunks.length - 1] = long.slice(end);
    } else if (long.length > width && line.length === 0) line.push(chunks.pop()!);
    if (line.length > 0 && strip(line.at(-1)!) === "") line.pop();
    if (line.length > 0) lines.push(line.join(""));
  }
  return lines;
}
