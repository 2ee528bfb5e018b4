/**
 * @module Masks secrets in diagnostics, logs, progress lines and the history, including their quoted and encoded forms.
 * Every redactor masks the secret registry, so a caller adds only the secrets that are specific to its text.
 */

import { memoize } from "../values/memoize.ts";
import { globalSecretLength, listRegisteredSecrets } from "../values/secrets/secret-registry.ts";
import { listSecretEncodings } from "./secret-encodings.ts";
import { secretVariants } from "./secret-variants.ts";
import { createStringMasker, defaultMinMaskLength, maskSpans, type TextSpan } from "./string-masker.ts";
import { controlSequences } from "./terminal-text.ts";

export interface Redactor {
  /** Adds a secret, which is masked if it has at least four characters. */
  add(secret: string): void;
  /**
   * Replaces all known secrets in a string. If masking fails, the whole string is replaced with a notice.
   * @param isCut whether the string was truncated, so that it may end with part of a secret
   */
  conceal(text: string, isCut?: boolean): string;
  /** Returns the positions of all known secrets in a string. */
  find(text: string, isCut?: boolean): readonly TextSpan[];
  /**
   * Checks whether any added secret is too short to mask. If so, the caller must omit any text that might contain it.
   */
  hasShortSecret(): boolean;
}

/**
 * Creates a redactor that replaces secrets with a placeholder.
 * @param parent the source of further secrets, by default the registry. Secrets that overlap are masked together.
 */
export function createRedactor(placeholder = "(secret)", parent?: Redactor): Redactor {
  const secrets = new Set<string>();
  const inOrder: string[] = [];
  const findOwn = createSearch(inOrder, defaultMinMaskLength);
  let short = false;
  const find: Redactor["find"] = (text, isCut) => [
    ...findOwn(text, isCut),
    ...(parent?.find ?? getRegistrySearch(listRegisteredSecrets()))(text, isCut),
  ];
  return {
    add(secret) {
      if (secret === "" || secrets.has(secret)) return;
      short ||= secret.length < defaultMinMaskLength;
      secrets.add(secret);
      inOrder.push(secret);
    },
    find,
    conceal(text, isCut) {
      try {
        return maskSpans(text, find(text, isCut), placeholder);
      } catch {
        return "(not shown: too many secrets to redact)";
      }
    },
    hasShortSecret: () => short,
  };
}

const getRegistrySearch = memoize((secrets: readonly string[]) =>
  createSearch(secrets, globalSecretLength.min),
);

/** Matches the text that a program may insert into a secret: an indented line break, or colours as in `grep --color`. */
const insertion = new RegExp(`\\r?\\n[ \\t]*|${controlSequences.message.source}`, "g");

/** Returns a function that finds the secrets of a growing list. It indexes them on use, because most runs mask nothing. */
export function createSearch(secrets: readonly string[], minLength: number): Redactor["find"] {
  const index = createStringMasker("", minLength);
  let indexed = 0;
  return (text, isCut) => {
    for (; indexed < secrets.length; indexed++)
      if (secrets[indexed]!.length >= minLength) listForms(secrets[indexed]!).forEach(index.add);
    if (indexed === 0) return [];
    // A text that was shortened for display may have the start of a secret in front of its ellipsis.
    const shortened: TextSpan[] = [];
    let start = 0;
    for (const { index: end } of text.matchAll(/\.{3,}|\u2026/g)) {
      const first = start + index.findPartialMatchAtEnd(text.slice(start, end));
      if (end - first >= globalSecretLength.min) shortened.push([first, end]);
      start = end;
    }
    return [...index.find(text, isCut), ...findInterrupted(text, index.find), ...shortened];
  };
}

/** Returns the spellings and encodings of a secret. Not encoding the other letter cases more than halves the index. */
function listForms(secret: string): readonly string[] {
  const isRecased = (variant: string) => variant !== secret && variant.toLowerCase() === secret.toLowerCase();
  return secretVariants(secret).flatMap((variant) =>
    isRecased(variant) ? [variant, ...variant.split(/\r?\n/)] : listSecretEncodings(variant),
  );
}

/** Searches a text without its insertions, and returns the positions of the matches in the original text. */
function findInterrupted(text: string, find: Redactor["find"]): readonly TextSpan[] {
  const joined = text.replace(insertion, "");
  const spans = joined === text ? [] : find(joined);
  if (spans.length === 0) return spans;
  const offsets = listKeptOffsets(text);
  return spans.map(([start, end]) => [offsets[start]!, offsets[end - 1]! + 1]);
}

/** Returns the offset of each character that is not part of an insertion. */
function listKeptOffsets(text: string): readonly number[] {
  const kept = text.replace(insertion, ({ length }) => "\n".repeat(length));
  return Array.from(kept.matchAll(/[^\n]/g), ({ index }) => index);
}

/**
 * Returns the offset of a secret that may continue after the end of a text, if there is one. Most texts end with the first
 * characters of some secret by chance, so a shorter start counts only if the secret has a line break in the same place.
 */
export function findUnfinishedSecret(text: string, { find }: Redactor): number | undefined {
  const findStart = (searched: string, minLength: number): number | undefined => {
    const listStarts = (isCut: boolean) =>
      new Set(find(searched, isCut).flatMap(([start, end]) => (end === searched.length ? start : [])));
    const starts = [...listStarts(true)].filter((start) => searched.length - start >= minLength);
    if (starts.length === 0) return undefined;
    const complete = listStarts(false);
    return starts.sort((a, b) => a - b).find((start) => !complete.has(start));
  };
  const direct = findStart(text, text.endsWith("\n") ? 2 : defaultMinMaskLength);
  const joined = findStart(text.replace(insertion, ""), defaultMinMaskLength);
  return joined === undefined ? direct : Math.min(direct ?? Infinity, listKeptOffsets(text)[joined]!);
}
