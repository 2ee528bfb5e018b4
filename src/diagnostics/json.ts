/**
 * @module Converts diagnostics to the format of OpenTofu's `validate -json`, version 1.0.
 * Source: https://opentofu.org/docs/cli/commands/validate/#json-output-format
 */

import type { Diagnostic, Severity } from "./diagnostic.ts";
import { describeBlockContext } from "./render.ts";
import { createExcerptReader, startOfLine } from "./snippet.ts";
import type { SourcePosition, SourceRange } from "./source.ts";
import { maskSourceSecrets } from "./source-masking.ts";

export interface ValidateJson {
  readonly format_version: "1.0";
  readonly valid: boolean;
  readonly error_count: number;
  readonly warning_count: number;
  readonly diagnostics: readonly DiagnosticJson[];
}

export interface DiagnosticJson {
  readonly severity: Severity;
  /** The {@link Diagnostic.code}. This field is an addition to OpenTofu's format. */
  readonly code: string;
  readonly summary: string;
  readonly detail: string;
  readonly address?: string;
  /** The name of the affected host, as written in the configuration. OpenTofu's format does not have this field. */
  readonly host?: string;
  readonly range?: {
    readonly filename: string;
    readonly start: SourcePosition;
    readonly end: SourcePosition;
  };
  readonly snippet?: SnippetJson;
}

export interface SnippetJson {
  readonly context: string | null;
  /** The complete source lines that contain the range. */
  readonly code: string;
  readonly start_line: number;
  /** The start of the highlighted range, in UTF-8 bytes from the start of `code`. */
  readonly highlight_start_offset: number;
  readonly highlight_end_offset: number;
  readonly values: readonly never[];
}

/** Builds the document that `validate -json` prints. */
export function validateJson(diagnostics: readonly Diagnostic[]): ValidateJson {
  const errors = diagnostics.filter(({ severity }) => severity === "error").length;
  return {
    format_version: "1.0",
    valid: errors === 0,
    error_count: errors,
    warning_count: diagnostics.length - errors,
    diagnostics: diagnostics.map(diagnosticJson),
  };
}

/** Converts a diagnostic to its JSON representation, with the secrets in its source lines masked. */
export function diagnosticJson(diagnostic: Diagnostic): DiagnosticJson {
  const { severity, code, summary, detail, address, host, range } = maskSourceSecrets(diagnostic);
  return {
    severity,
    code,
    summary,
    detail,
    ...(address === undefined ? {} : { address }),
    ...(host === undefined ? {} : { host }),
    ...(range === undefined ? {} : { range: rangeJson(range), snippet: snippetJson(range) }),
  };
}

export const rangeJson = ({ file, start, end }: SourceRange): NonNullable<DiagnosticJson["range"]> => ({
  filename: file.name,
  start: file.position(start),
  end: file.position(end),
});

function snippetJson(range: SourceRange): SnippetJson {
  const { file, start, end } = range;
  const { text } = file;
  const show = createExcerptReader(range);
  const from = startOfLine(text, start);
  const lineEnd = text.indexOf("\n", Math.max(start, end - 1));
  const to = lineEnd === -1 ? text.length : lineEnd;
  const [before, marked] = [show(from, start), show(start, Math.min(end, to))];
  const code = (before + marked + show(Math.max(start, Math.min(end, to)), to)).replace(/\r$/, "");
  const startOffset = Buffer.byteLength(before);
  const length = Buffer.byteLength(marked.slice(0, Math.max(0, code.length - before.length)));
  return {
    context: describeBlockContext(file, start) ?? null,
    code,
    start_line: file.lineOf(start),
    highlight_start_offset: startOffset,
    // As in OpenTofu, an empty range highlights the following character.
    highlight_end_offset: startOffset + Math.max(1, length),
    values: [],
  };
}
