/**
 * @module Errors about tokens that are wrong everywhere, mostly habits from other languages.
 */
import { identifierPattern } from "../../../values/strings.ts";
import { Kind, type Tokens } from "./tokens.ts";

export interface Explanation {
  readonly code: string;
  readonly summary: string;
  readonly detail: string;
  /** Where it is not the token itself. */
  readonly start?: number;
  readonly end?: number;
}

const typographic: Explanation = {
  code: "typographic-quotes",
  summary: "Typographic quotes",
  detail: 'Text is written in straight double quotes: "text".',
};

const characters: Readonly<Record<string, Explanation>> = {
  "'": {
    code: "single-quotes",
    summary: "Single quotes",
    detail: 'Text is written in double quotes: "text".',
  },
  "`": {
    code: "backquoted-string",
    summary: "Backquotes",
    detail:
      'Text is written in double quotes, and text of several lines as a heredoc that begins with "<<EOT" and ends with a line "EOT".',
  },
  "“": typographic,
  "”": typographic,
  "„": typographic,
  "‘": typographic,
  "’": typographic,
  $: {
    code: "template-sequence-outside-string",
    summary: "Template sequence outside of quotes",
    detail: 'Only text has "${ … }" in it. Elsewhere write the expression itself, without "$".',
  },
  ";": {
    code: "unexpected-semicolon",
    summary: "Unexpected semicolon",
    detail: "Arguments and blocks end with their line; put the next one on a line of its own.",
  },
  "&": {
    code: "unknown-operator",
    summary: "Unknown operator",
    detail: 'There are no operators on bits. The logical "and" is "&&".',
  },
  "|": {
    code: "unknown-operator",
    summary: "Unknown operator",
    detail: 'There are no operators on bits. The logical "or" is "||".',
  },
  "^": {
    code: "unknown-operator",
    summary: "Unknown operator",
    detail: "There are no operators on bits, and powers are written pow(base, exponent).",
  },
  "~": {
    code: "unknown-operator",
    summary: "Unknown operator",
    detail:
      'There are no operators on bits. The logical "not" is "!". The marker that strips white space stands only next to the braces of a template sequence: ${~ … ~}.',
  },
  "\r": {
    code: "bare-carriage-return",
    summary: "Carriage return without line feed",
    detail:
      "A line ends with a line feed, alone or after a carriage return. Save the file with one of these line ends.",
  },
  "\ufffd": {
    code: "invalid-utf8",
    summary: "Broken character",
    detail: "The file is not valid UTF-8 here. Save it as UTF-8, without characters of another encoding.",
  },
  "\u00a0": {
    code: "no-break-space",
    summary: "No-break space",
    detail: "This looks like a blank but is another character. Replace it by a blank.",
  },
  "\ufeff": {
    code: "unexpected-byte-order-mark",
    summary: "Byte order mark",
    detail: "An invisible byte order mark is allowed only at the beginning of the file. Delete it.",
  },
};
const heredocIntroducer = new RegExp(`<<-?${identifierPattern}`, "uy");

/** The error for a token that is wrong everywhere; undefined for tokens that are valid somewhere. */
export function explainInvalid(
  { kinds, starts, ends }: Tokens,
  at: number,
  text: string,
): Explanation | undefined {
  const start = starts[at]!;
  switch (kinds[at]) {
    case Kind.Invalid: {
      const character = text.slice(start, ends[at]);
      return (
        characters[character] ?? {
          code: "invalid-character",
          summary: "Invalid character",
          detail: `The character ${describe(character)} has no meaning here. Delete it, or put it into quotes if it belongs to a text.`,
        }
      );
    }
    case Kind.UnclosedComment:
      return {
        code: "unclosed-comment",
        summary: "Unclosed comment",
        detail: 'The comment that begins here has no end. Add "*/" where it ends.',
        end: start + 2,
      };
    case Kind.Less:
      return explainHeredoc(text, start);
    case Kind.Star:
      if (text[start - 1] !== "*") break;
      return {
        code: "unknown-operator",
        summary: "Unknown operator",
        detail: "Powers are written pow(base, exponent).",
        start: start - 1,
      };
  }
  return undefined;
}

function explainHeredoc(text: string, start: number): Explanation | undefined {
  for (const from of [start, start - 1]) {
    heredocIntroducer.lastIndex = Math.max(from, 0);
    const introducer = heredocIntroducer.exec(text)?.[0];
    if (introducer === undefined) continue;
    return {
      code: "text-after-heredoc-marker",
      summary: "Text after a heredoc's marker",
      detail: `The line must end directly after "${introducer}", without blanks or a comment. The heredoc's text begins on the next line.`,
      start: from,
      end: from + introducer.length,
    };
  }
  return undefined;
}

function describe(character: string): string {
  const code = character.codePointAt(0)!;
  const name = `U+${code.toString(16).toUpperCase().padStart(4, "0")}`;
  return /[\p{L}\p{N}\p{P}\p{S}]/u.test(character) ? `"${character}" (${name})` : name;
}
