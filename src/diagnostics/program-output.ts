/**
 * @module Masks the output of programs in diagnostics. This is the only rule for the output of a failure.
 *
 * Code that puts output into a message passes it through {@link markOutput}. Messages are then nested and extended as plain
 * strings, so the marks are kept by line. The provider calls {@link maskOutput} for each diagnostic that it returns.
 */
import { memoize } from "../values/memoize.ts";
import { isUnusedWord, listRegisteredSecrets } from "../values/secrets/secret-registry.ts";
import { findCredentials } from "./find-credentials.ts";
import { findFragments, findQuotes, findRandomWords } from "./find-quotes.ts";
import type { Redactor } from "./redactor.ts";
import { omissionPrefix, secretPlaceholder } from "./result-masker.ts";
import { createStringMasker, defaultMinMaskLength, maskSpans, type TextSpan } from "./string-masker.ts";

/** The text that replaces a secret in a diagnostic. */
export const mask = "(sensitive value)";

/** The text that replaces lines in which a secret cannot be located. */
export const hiddenLines = "(hidden, because the output may contain a secret)";

/** The knowledge about the secrets that an output may contain. */
export interface OutputSecrets {
  /** Texts of which any part may be secret, such as a password, a hash or a private file. */
  readonly texts: readonly string[];
  /** Text that is shown anyway, such as the path of the file. */
  readonly publicText: string;
}

export type LineMask = (line: string) => string;

/** Returns the marked lines, without their indentation, and the text to show for each. They end with the secret registry. */
const getMarkedLines = memoize((_registry: readonly string[]) => new Map<string, string>());

/** Returns the quotations of private text that were found in the output of each marked line. */
const getQuotes = memoize((_registry: readonly string[]) => new Map<string, ReadonlySet<string>>());

/**
 * Marks the lines of a text as the output of a program, and returns the text. A message must keep them on their own lines.
 * @param maskLine masks the secrets that only the caller knows, in the same way as in a stored result
 */
export function markOutput(output: string, maskLine?: LineMask): string {
  const marked = getMarkedLines(listRegisteredSecrets());
  for (const line of output.split("\n").map((one) => one.trim())) {
    if (line === "") continue;
    const shown = marked.get(line) ?? line;
    marked.set(line, maskLine ? toMessageMasks(maskLine(shown)) : shown);
  }
  return output;
}

/** Replaces the masks of a stored result with those of a message. */
const toMessageMasks = (line: string): string =>
  line.startsWith(omissionPrefix) ? hiddenLines : line.replaceAll(secretPlaceholder, mask);

/**
 * Records further secrets for the output in a message, such as the content of the file that was validated.
 * @param secrets undefined if they are unknown, so that every line could quote them
 */
export function addOutputSecrets(message: string, secrets: OutputSecrets | undefined): void {
  const lines = listOutputLines(message);
  const marked = getMarkedLines(listRegisteredSecrets());
  for (const line of lines)
    if (secrets === undefined || mayHideSecret(line, secrets)) marked.set(line, hiddenLines);
  if (secrets === undefined) return;
  // The quotations are masked later, because a mask inside a known secret would keep the rest from being recognised.
  const quotes = getQuotes(listRegisteredSecrets());
  const output = lines.map((line) => marked.get(line)).join("\n");
  const found = findSecretParts(output, secrets).map((span) => output.slice(...span));
  for (const line of lines) quotes.set(line, new Set(found).union(quotes.get(line) ?? new Set()));
}

/**
 * Masks the output in a message. The caller must still mask the known secrets in the rest of the message.
 * @param getSecrets returns the secrets of the step. It is only called if the message has output.
 */
export function maskOutput(message: string, getSecrets: () => OutputSecrets, redactor: Redactor): string {
  const outputLines = listOutputLines(message);
  if (outputLines.length === 0) return message;
  const masked = maskLines(outputLines, getSecrets(), redactor);
  const lines = message.split("\n").map((line) => {
    const shown = masked.get(line.trim());
    return shown === undefined ? line : line.replace(line.trim(), () => shown);
  });
  const isHidden = (line: string | undefined): boolean => line?.trim() === hiddenLines;
  return lines.filter((line, i) => !isHidden(line) || !isHidden(lines[i - 1])).join("\n");
}

function listOutputLines(message: string): readonly string[] {
  const marked = getMarkedLines(listRegisteredSecrets());
  return message
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => marked.has(line));
}

/** Longer lines are not searched for fragments, because the index of a line is many times its size. */
const maxLineLength = 64 * 1024;

/** Returns the text to show for each of some marked lines. */
function maskLines(
  lines: readonly string[],
  secrets: OutputSecrets,
  redactor: Redactor,
): ReadonlyMap<string, string> {
  const marked = getMarkedLines(listRegisteredSecrets());
  const quotes = getQuotes(listRegisteredSecrets());
  const recorded = lines.flatMap((line) => [...(quotes.get(line) ?? [])]);
  const hasSecrets = secrets.texts.length + recorded.length + listRegisteredSecrets().length > 0;
  const parts = lines.map((line) =>
    hasSecrets && mayHideSecret(line, secrets) ? hiddenLines : marked.get(line)!,
  );
  // The lines are searched together, because a program may wrap a secret.
  const output = parts.join("\n");
  const quoted = createStringMasker(mask, 1);
  recorded.forEach(quoted.add);
  const spans = [...findOutputSecrets(output, secrets, redactor), ...quoted.find(output)];
  const masked = maskSpans(output, splitAtLineBreaks(output, spans), mask).split("\n");
  return new Map(lines.map((line, i) => [line, masked[i]!]));
}

/** Returns the positions of the known secrets, their fragments and other credentials in the output of a program. */
export function findOutputSecrets(
  output: string,
  secrets: OutputSecrets,
  redactor: Redactor,
): readonly TextSpan[] {
  const passwords = listRegisteredSecrets().filter(isPasswordLike);
  return [
    ...redactor.find(output),
    ...findCredentials(output),
    ...(passwords.length > 0 ? findFragments(output, passwords, isRandomFragment) : []),
    ...findSecretParts(output, secrets),
  ];
}

/** Checks whether a line may contain a secret that cannot be masked. */
const mayHideSecret = (line: string, { texts }: OutputSecrets): boolean =>
  line.length > maxLineLength ||
  texts.some((text) => isTooShortToMask(text.trim()) && line.includes(text.trim()));

function findSecretParts(output: string, { texts, publicText }: OutputSecrets): readonly TextSpan[] {
  if (texts.length === 0) return [];
  return [...findQuotes(output, texts, `${publicText} ${mask} ${hiddenLines}`), ...findRandomWords(output)];
}

const isTooShortToMask = ({ length }: string): boolean => length > 0 && length < defaultMinMaskLength;

/** Selects the secrets of the run whose fragments are masked in the output of every step. */
const isPasswordLike = (secret: string): boolean => /^\S{9,4096}$/.test(secret) && !isUnusedWord(secret);

/** Excludes the words, paths and addresses that the secret of another step shares with ordinary output. */
const isRandomFragment = (fragment: string): boolean => !/^(?:[A-Z]?[a-z._/:@-]+|[\d.:@/]+)$/.test(fragment);

/** Merges spans, and splits them so that masking keeps the number of lines. */
function splitAtLineBreaks(text: string, spans: readonly TextSpan[]): readonly TextSpan[] {
  const parts: TextSpan[] = [];
  let done = 0;
  for (const [start, end] of spans.toSorted(([a], [b]) => a - b)) {
    const from = Math.max(start, done);
    for (const { index, 0: line } of text.slice(from, Math.max(from, end)).matchAll(/[^\n]+/g)) {
      const isAdjacent = parts.at(-1)?.[1] === from + index;
      parts.push([isAdjacent ? parts.pop()![0] : from + index, from + index + line.length]);
    }
    done = Math.max(done, end);
  }
  return parts;
}
