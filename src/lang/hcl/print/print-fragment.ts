/**
 * @module Combines fragments of printed source and tracks whether they end with a heredoc.
 *
 * A heredoc's end marker must be alone on its line, so any following text starts on a new line. That newline is
 * harmless inside brackets, but outside them it would end the attribute.
 */

/** A piece of printed source text. */
export interface PrintedFragment {
  readonly text: string;
  /** Whether the text ends with a heredoc's end marker. */
  readonly endsInHeredoc: boolean;
  /**
   * Whether the fragment needs parentheses when it is used as an attribute value. This is the case if an expression
   * continues after a heredoc, because the newline would otherwise end the attribute.
   */
  readonly needsParentheses: boolean;
}

export const fragment = (text: string): PrintedFragment => ({
  text,
  endsInHeredoc: false,
  needsParentheses: false,
});

/** Concatenates the fragments and strings that are passed as arguments. */
export const concatenate = (...pieces: readonly (PrintedFragment | string)[]): PrintedFragment =>
  joinFragments(pieces);

/**
 * Concatenates pieces of printed HCL. It takes an array because a large template could exceed JavaScript's limit on the
 * number of function arguments.
 */
export function joinFragments(pieces: readonly (PrintedFragment | string)[]): PrintedFragment {
  let text = "";
  let endsInHeredoc = false;
  let needsParentheses = false;
  for (const piece of pieces) {
    const next = typeof piece === "string" ? fragment(piece) : piece;
    if (next.text === "") continue;
    if (endsInHeredoc && !next.text.startsWith("\n")) text += "\n";
    needsParentheses ||= endsInHeredoc || next.needsParentheses;
    text += next.text;
    endsInHeredoc = next.endsInHeredoc;
  }
  return { text, endsInHeredoc, needsParentheses };
}

/**
 * Wraps printed HCL in brackets or quotes. The result never needs extra parentheses, because a newline inside it cannot
 * end the attribute.
 */
export const enclose = (
  open: string,
  content: readonly (PrintedFragment | string)[],
  close: string,
): PrintedFragment => ({
  ...joinFragments([open, ...content, close]),
  needsParentheses: false,
});

/** Inserts a separator between adjacent fragments. */
export const separate = (
  pieces: readonly PrintedFragment[],
  separator: string,
): (PrintedFragment | string)[] =>
  pieces.flatMap((piece, index) => (index === 0 ? [piece] : [separator, piece]));

export const isMultiline = ({ text }: PrintedFragment): boolean => text.includes("\n");
