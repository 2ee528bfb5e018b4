/**
 * @module Restores the codes of our provider's diagnostics after they have passed through an external engine.
 *
 * The plug-in protocol has no field for a code, and a code in the text would be visible to users of plain OpenTofu. The attached
 * provider runs in this process, so each diagnostic is recorded when it is sent and looked up when the engine repeats it.
 */

import { onDiagnosticSent } from "../../../../provider/server/wire/diagnostics.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";

/** The fields of a diagnostic that the plug-in protocol cannot carry. */
type ExtraDiagnosticFields = Pick<Diagnostic, "code" | "shortReason" | "key" | "until" | "restoredSteps">;

/**
 * Returns the code and short reason of the provider diagnostic with this summary and detail, or undefined if the
 * diagnostic originated in the engine.
 */
export type ExtraDiagnosticFieldsLookup = (
  summary: string,
  detail: string,
) => ExtraDiagnosticFields | undefined;

export interface DiagnosticCodeRegistry {
  readonly find: ExtraDiagnosticFieldsLookup;
  /** Stops recording. Recorded codes can still be found. */
  stop(): void;
}

const textKey = (summary: string, detail: string): string => JSON.stringify([summary, detail.trim()]);

/** Starts to record the code of every diagnostic that a provider in this process sends. */
export function recordDiagnosticCodes(): DiagnosticCodeRegistry {
  const codes = new Map<string, ExtraDiagnosticFields>();
  const stop = onDiagnosticSent(({ summary, detail, ...unsent }) => {
    codes.set(textKey(summary, detail), unsent);
  });
  return { find: (summary, detail) => codes.get(textKey(summary, detail)), stop };
}
