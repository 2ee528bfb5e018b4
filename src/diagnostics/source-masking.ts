/**
 * @module Finds the values to mask in excerpts of source files. A setting is masked if its name or declaration marks it
 * as secret. In variable files, every value is masked unless it is known to be harmless.
 *
 * The module scans tokens instead of parsing, because excerpts often come from files with syntax errors.
 */
import { isIdentifier } from "../values/lexical-rules.ts";
import { type Diagnostic, maskShortReason } from "./diagnostic.ts";
import type { SourceFile, SourceRange } from "./source.ts";
import { createStringMasker } from "./string-masker.ts";
import { type ApproximateHclToken, scanTokens } from "./tokens.ts";

/** A range of offsets in a file. `end` is exclusive. */
interface OffsetRange {
  readonly start: number;
  readonly end: number;
}

/**
 * Matches setting names that imply a secret value, such as `password` or `api_key`. Settings that only name a key file
 * or a user do not match.
 */
const secretName =
  /^(?:.*_)?(?:pass(?:word|phrase|wd)?|pw|pwd|secrets?|secret_.*|tokens?|credentials?|private_key|api_?key|access_key|conn_str)$/i;

/** The secret settings whose names are not matched by {@link secretName}. */
const secretSettings = new Set(["stdin", "circuit_logins", "proxy_login", "password_hash", "authorization"]);

/** Checks whether the value of a setting with this name must always be masked in source excerpts. */
export const isSecretName = (name: string): boolean => secretName.test(name) || secretSettings.has(name);

/**
 * Caches the text ranges to mask in each file. `names` records how many secret setting names were known when the file
 * was scanned, so that it is scanned again if more are added.
 */
const spanCache = new WeakMap<
  SourceFile,
  { readonly names: number; readonly spans: readonly OffsetRange[] }
>();

function findMaskedSpans(file: SourceFile): readonly OffsetRange[] {
  const names = file.secretNames.size;
  const found = spanCache.get(file);
  if (found?.names === names) return found.spans;
  const tokens = [...scanTokens(file.text, file.isJson)];
  const spans = file.holdsValues ? findValueSpans(file, tokens) : findSecretSpans(file, tokens);
  spanCache.set(file, { names, spans });
  return spans;
}

/** The placeholder that is shown instead of a secret value in a source code snippet. */
const placeholder = "…";

/**
 * Returns the source text between the offsets `from` and `to`, with secret values masked.
 *
 * @param revealed a span that is known not to be secret and is left unmasked
 */
export function maskExcerpt(file: SourceFile, from: number, to: number, revealed?: OffsetRange): string {
  let text = "";
  let at = from;
  for (const { start, end } of findMaskedSpans(file)) {
    if (end <= at || start >= to) continue;
    if (revealed !== undefined && revealed.start <= start && end <= revealed.end) continue;
    for (const part of subtractSpan({ start: Math.max(at, start), end: Math.min(to, end) }, revealed)) {
      text += file.text.slice(at, part.start) + placeholder;
      at = part.end;
    }
  }
  return text + file.text.slice(at, Math.max(at, to));
}

/** Returns the parts of a span that lie before and after `other`. */
function subtractSpan({ start, end }: OffsetRange, other: OffsetRange | undefined): readonly OffsetRange[] {
  if (other === undefined || other.end <= start || end <= other.start) return [{ start, end }];
  return [
    { start, end: other.start },
    { start: other.end, end },
  ].filter((part) => part.start < part.end);
}

/** The minimum length of a string that is masked in messages. Shorter strings occur in too many ordinary words. */
const minMaskedLength = 4;

/**
 * Returns the secret literals on the source lines of a diagnostic, longest first, so that they can also be masked in
 * its message.
 *
 * Short strings are omitted, except for an unquoted word at the start of the range, which is probably a secret with
 * missing quotes.
 */
function collectMaskedStrings({ file, start, end, shown }: SourceRange): readonly string[] {
  if (shown === true) return [];
  const from = file.text.lastIndexOf("\n", start - 1) + 1;
  const lineEnd = file.text.indexOf("\n", Math.max(start, end - 1));
  const to = lineEnd === -1 ? file.text.length : lineEnd;
  const texts = findMaskedSpans(file)
    .filter((span) => span.start < to && from < span.end)
    .flatMap((span) => {
      const text = file.text.slice(span.start, span.end);
      const isUnquotedWord = span.start === start && isIdentifier(text);
      const parts = file.holdsValues ? text.match(/[^\s"'{}[\](),:=#]+/gu) : text.split(/\r?\n/);
      return [text, ...(parts ?? [])].filter(({ length }) => isUnquotedWord || length >= minMaskedLength);
    });
  return [...new Set(texts)].sort((a, b) => b.length - a.length);
}

/** Returns the spans to mask in a variable file, which cover everything except variable names and their separators. */
function findValueSpans(
  { text, isJson }: SourceFile,
  all: readonly ApproximateHclToken[],
): readonly OffsetRange[] {
  const tokens = all.filter(({ kind }) => kind !== "comment");
  const shown = new Set<ApproximateHclToken>();
  let depth = 0;
  tokens.forEach((token, i) => {
    if (/^[{[(]$/.test(token.text)) depth++;
    else if (/^[}\])]$/.test(token.text)) depth--;
    const [before, next] = [tokens[i - 1], tokens[i + 1]];
    const isName = isJson
      ? depth === 1 &&
        token.kind === "string" &&
        !token.broken &&
        next?.text === ":" &&
        isKeyPosition(tokens, i)
      : depth === 0 &&
        token.kind === "word" &&
        next?.text === "=" &&
        (before?.kind ?? "newline") === "newline";
    if (isName) shown.add(token).add(next!);
    else if (token.kind === "newline") shown.add(token);
    else if (isJson && (depth === 1 ? /^[{,]$/ : /^(?!)/).test(token.text)) shown.add(token);
    else if (isJson && depth === 0 && token.text === "}") shown.add(token);
  });
  const spans: OffsetRange[] = [];
  let at = 0;
  for (const { start, end } of [...shown].sort((a, b) => a.start - b.start)) {
    spans.push(...trimSpan(text, at, start));
    at = end;
  }
  return [...spans, ...trimSpan(text, at, text.length)];
}

/** Checks whether a JSON token follows `{` or `,`, so that it can be an object key. */
function isKeyPosition(tokens: readonly ApproximateHclToken[], index: number): boolean {
  let i = index - 1;
  while (tokens[i]?.kind === "newline") i--;
  return /^[{,]$/.test(tokens[i]?.text ?? "");
}

/** Returns the span between two offsets without its surrounding whitespace, or no span if it is blank. */
function trimSpan(text: string, from: number, to: number): readonly OffsetRange[] {
  const part = text.slice(from, to);
  const start = from + (part.length - part.trimStart().length);
  const end = to - (part.length - part.trimEnd().length);
  return start < end ? [{ start, end }] : [];
}

/**
 * An HCL block or object that is being scanned for secrets. `candidates` holds its `default` and `value` literals,
 * which are masked if the block turns out to set `sensitive` or `ephemeral`.
 */
interface SecretMaskingScope {
  readonly candidates: OffsetRange[];
  sensitive: boolean;
}

function findSecretSpans(file: SourceFile, all: readonly ApproximateHclToken[]): readonly OffsetRange[] {
  const spans: OffsetRange[] = [];
  const open: SecretMaskingScope[] = [{ candidates: [], sensitive: false }];
  const close = (): void => {
    const { candidates = [], sensitive = false } = open.pop() ?? {};
    if (sensitive) spans.push(...candidates);
  };
  all.forEach((token, i) => {
    if (token.text === "{") open.push({ candidates: [], sensitive: false });
    else if (token.text === "}") close();
    const from = findValueStart(all, i);
    if (from === undefined) return;
    const name = token.kind === "string" ? token.text.slice(1, -1) : token.text;
    const values = (): readonly OffsetRange[] => findLiteralSpans(all, from, findValueEnd(all, from));
    if (isSecretName(name) || file.secretNames.has(name) || all[from - 1]?.text === "(")
      spans.push(...values());
    else if (name === "sensitive" || name === "ephemeral") {
      if (all[from]?.text !== "false") open.at(-1)!.sensitive = true;
    } else if (name === "default" || name === "value") open.at(-1)?.candidates.push(...values());
  });
  while (open.length > 0) close();
  return removeOverlaps(spans);
}

/**
 * If token `i` is a setting name or a `sensitive()` call, returns the index of the first token of its value or
 * argument. Otherwise returns undefined.
 */
function findValueStart(tokens: readonly ApproximateHclToken[], i: number): number | undefined {
  const [before, { kind, text }, next] = [tokens[i - 1], tokens[i]!, tokens[i + 1]];
  if (kind !== "word" && kind !== "string") return undefined;
  if (next?.text === "=" || next?.text === ":") return before?.text === "." ? undefined : i + 2;
  if (kind === "word" && text === "sensitive" && next?.text === "(") return i + 2;
  // Also detect a secret when the equals sign is missing, as in `password "hunter2"`.
  const starts = before === undefined || before.kind === "newline" || /^[{,]$/.test(before.text);
  return kind === "word" &&
    starts &&
    isSecretName(text) &&
    /^(?:string|number|heredoc)$/.test(next?.kind ?? "")
    ? i + 1
    : undefined;
}

/**
 * Returns the index of the first token after a value. The value ends at a newline, a comma or the closing bracket of
 * its container.
 */
function findValueEnd(tokens: readonly ApproximateHclToken[], from: number): number {
  let depth = 0;
  for (let i = from; i < tokens.length; i++) {
    const { kind, text } = tokens[i]!;
    if (depth === 0 && (text === "," || (kind === "newline" && i > from))) return i;
    if (/^[{[(]$/.test(text)) depth++;
    else if (/^[}\])]$/.test(text) && --depth < 0) return i;
  }
  return tokens.length;
}

const keywords = new Set(["true", "false", "null", "for", "in", "if"]);

/**
 * Returns the positions of the literals in an expression, so that they can be masked. References, function names and
 * operators are safe to show.
 */
function findLiteralSpans(
  tokens: readonly ApproximateHclToken[],
  from: number,
  to: number,
): readonly OffsetRange[] {
  const spans: OffsetRange[] = [];
  for (let i = from; i < to; i++) {
    const { kind, start, end, text, broken } = tokens[i]!;
    if (kind === "string") {
      if (end - start > 2 && !isEncryptedFilePath(tokens, i))
        spans.push({ start: start + 1, end: broken ? end : end - 1 });
    } else if (kind === "number" || kind === "heredoc" || kind === "comment") spans.push({ start, end });
    else if (kind === "word" && !keywords.has(text) && isBareWord(tokens, i)) spans.push({ start, end });
  }
  return spans;
}

/** Checks whether a string is the first argument of a function that decrypts a file. Errors must show that path. */
const isEncryptedFilePath = (tokens: readonly ApproximateHclToken[], i: number): boolean =>
  !tokens[i]!.broken &&
  /^conn3x::(?:sops|age|ansible_vault)(?:_base64)?\($/.test(
    tokens
      .slice(Math.max(0, i - 4), i)
      .map(({ text }) => text)
      .join(""),
  );

/** Checks whether a word stands alone, rather than being part of a reference, a function name or an object key. */
const isBareWord = (tokens: readonly ApproximateHclToken[], i: number): boolean =>
  tokens[i - 1]?.text !== "." && !/^(?:[.([=:]|::)$/.test(tokens[i + 1]?.text ?? "");

/** Sorts spans by their start and drops each span that overlaps an earlier one. */
function removeOverlaps(spans: readonly OffsetRange[]): readonly OffsetRange[] {
  const found: OffsetRange[] = [];
  for (const span of [...spans].sort((a, b) => a.start - b.start)) {
    if (span.start >= (found.at(-1)?.end ?? 0)) found.push(span);
  }
  return found;
}

/**
 * Masks the same values in a diagnostic's message as in its source excerpt. Otherwise, `password = hunter2` would
 * reveal the password in an error about an unknown reference.
 */
export function maskSourceSecrets(diagnostic: Diagnostic): Diagnostic {
  const { range, summary, detail } = diagnostic;
  const texts = range === undefined ? [] : collectMaskedStrings(range);
  if (texts.length === 0) return diagnostic;
  const hidden = createStringMasker("(sensitive value)", 1);
  for (const text of texts) {
    hidden.add(text);
    hidden.add(`"${text}"`);
  }
  return {
    ...maskShortReason(diagnostic, hidden.hide),
    summary: hidden.hide(summary),
    detail: hidden.hide(detail),
  };
}
