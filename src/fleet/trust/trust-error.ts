/** @module The error for a bundle, an approval or a key that cannot be used. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";

/** Thrown when a bundle or an approval cannot be created or is refused. A retry would fail in the same way. */
export class TrustError extends Error {
  readonly diagnostic: Diagnostic;

  constructor(code: string, summary: string, detail: string) {
    super(detail);
    this.name = "TrustError";
    this.diagnostic = errorDiagnostic(code, summary, detail);
  }
}
