/**
 * @module Sanitizes, measures and wraps text for display. Output from hosts and file contents must not be able to
 * control the terminal.
 */
import { iterateCharacters } from "./grapheme-clusters.ts";

/**
 * Matches control characters (except tab and line feed), and characters that reorder text, break lines or are
 * invisible.
 */
const unsafeCharacters =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern is meant to match control characters
  /[\0-\x08\x0b-\x1f\x7f-\x9f\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff\ufff9-\ufffb]/gu;

/**
 * Matches more than 30 consecutive combining marks, the limit of the stream-safe format in Unicode Standard Annex 15.
 */
const excessMarks = /(\p{M}{30})\p{M}+/gu;

/**
 * Makes text safe to print on a terminal. Control characters are replaced with their symbols (`␛` for ESC), and other
 * unsafe characters with `�`. CRLF becomes LF, and excess combining marks, which would cover other lines, are removed.
 */
export function sanitizeText(text: string): string {
  const shown = text.replaceAll("\r\n", "\n").replace(unsafeCharacters, (character) => {
    const code = character.charCodeAt(0);
    if (code < 0x20) return String.fromCharCode(0x2400 + code);
    return code === 0x7f ? "␡" : "�";
  });
  return shown.replace(excessMarks, "$1�");
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern is meant to match control characters
const binary = /[\0-\x08\x0e-\x1a\x1c-\x1f]/;

/** Checks whether a string contains control characters that indicate binary data. */
export const isBinary = (text: string): boolean => binary.test(text);

/**
 * Matches blank or invisible characters that {@link sanitizeText} does not replace. Zero-width joiners are not matched
 * after non-ASCII characters, because emoji and some languages need them.
 */
const lookalike =
  /[\u00a0\u00ad\u115f\u1160\u1680\u180e\u2000-\u200a\u202f\u205f\u2800\u3000\u3164\uffa0\u{e0001}-\u{e007f}]|(?<!\P{ASCII})(?:\u034f|\u200c|\u200d)/gu;

/** Replaces invisible characters with labels such as `‹U+00A0›`, for diffs in which they may be the only difference. */
export const labelInvisibleCharacters = (text: string): string =>
  text.replace(
    lookalike,
    (character) => `‹U+${character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, "0")}›`,
  );

export const controlSequences = {
  /**
   * Matches the control sequences (CSI), command strings (OSC) and character set selections of ECMA-48 and ECMA-35. The
   * output may end in the middle of one.
   */
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern is meant to match control characters
  output: /\x1b(?:\[[0-?]*[ -/]*(?:[@-~]|$)|\][^\x07\x1b\r\n]*(?:\x07|\x1b\\)?|[()].|[78]|$)/g,
  /**
   * Matches only complete control sequences, also after {@link sanitizeText}. The text of a command string is displayed in a
   * message, so it must remain searchable for secrets.
   */
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern is meant to match control characters
  message: /[\x1b\u241b]\[[0-9;?]*[A-Za-z]/g,
};

/** Removes terminal control sequences from the raw output of a program, or from a message that quotes such output. */
export const stripControlSequences = (text: string, source: keyof typeof controlSequences): string =>
  text.replace(controlSequences[source], "");

/** Shortens each word of more than `longest` characters by replacing its middle with an ellipsis. */
export const shortenLongWords = (text: string, longest: number): string =>
  text.length <= longest
    ? text
    : text.replace(/\S+/gu, (word) => {
        const characters = [...word];
        if (characters.length <= longest) return word;
        const end = Math.floor(longest / 4);
        return `${characters.slice(0, longest - end - 1).join("")}…${characters.slice(-end).join("")}`;
      });

/** Sanitizes text like {@link sanitizeText}, and also replaces line feeds and tabs so that it stays on one line. */
export const sanitizeLine = (text: string): string =>
  sanitizeText(text).replace(/[\t\n]/g, (character) => String.fromCharCode(0x2400 + character.charCodeAt(0)));

/** Matches characters that occupy two columns: emoji and Unicode's East Asian wide and fullwidth blocks. */
const wide =
  /^(?:\p{Emoji_Presentation}|[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\ua960-\ua97f\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6]|[\u{20000}-\u{3fffd}])/u;

/** Splits text into grapheme clusters. */
export const graphemes = (text: string): string[] => [...iterateCharacters(text)];

/**
 * Returns the number of terminal columns that a line occupies. The line must not contain tabs or control characters.
 */
export function displayWidth(text: string): number {
  if (/^[\x20-\x7e]*$/.test(text)) return text.length;
  return graphemes(text).reduce((columns, grapheme) => columns + (wide.test(grapheme) ? 2 : 1), 0);
}

/** Wraps text at spaces to fit `width` columns. Indented lines and single long words are not broken. */
export function wrap(text: string, width: number): string[] {
  return text.split("\n").flatMap((line) => (/^\s/.test(line) ? [line] : wrapLine(line, width)));
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: colour sequences start with the ESC character
const withoutColors = (text: string): string => text.replace(/\x1b\[[\d;]+m/g, "");

function wrapLine(line: string, width: number): string[] {
  const lines: string[] = [];
  let current = "";
  for (const word of line.split(" ")) {
    if (current !== "" && displayWidth(withoutColors(`${current} ${word}`)) > width) {
      lines.push(current);
      current = word;
    } else {
      current = current === "" ? word : `${current} ${word}`;
    }
  }
  return [...lines, current];
}

/** Wraps text like {@link wrap} and joins the lines into one string. */
export const wrapToString = (text: string, width: number): string => wrap(text, width).join("\n");

/** Matches the start of a line that contains a CI logging command. GitHub's runner ignores leading whitespace. */
const commandLine = /^(?=[^\S\n]*(?:::[^\n]*::|##(?:vso|teamcity)?\[))/gim;

/** Matches `##[`, `##vso[` and `##teamcity[`, which CI runners recognize anywhere in a line. */
const inlineCommand = /(##(?:vso|teamcity)?)\[/gi;

/**
 * Prefixes lines that start with a CI logging command with `| `, and puts a backslash before the bracket of `##[`. With such a
 * command, text from a host or a pull request could forge annotations, mask output, or set variables of the job.
 *
 * Sources: "Workflow commands for GitHub Actions", "Logging commands" of Azure Pipelines, "Service messages" of TeamCity.
 */
export const escapeCiCommands = (text: string): string =>
  text.replace(commandLine, "| ").replace(inlineCommand, "$1\\[");

/**
 * Escapes CI logging commands such as `##[error]` in a JSON document, without changing the parsed value. Such commands
 * can only occur inside JSON strings.
 */
export const escapeCiCommandsInJson = (json: string): string => json.replace(inlineCommand, "$1\\u005b");

/** Escapes CI logging commands such as `::error::` in HTML text, without changing how the text is displayed. */
export const escapeCiCommandsInHtml = (html: string): string =>
  html.replace(/^([^\S\n]*):(?=:)/gm, "$1&#58;").replace(inlineCommand, "$1&#91;");
