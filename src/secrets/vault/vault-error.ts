/** @module Defines the error that ends a read from Vault. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";

/** An expected failure, with the diagnostic to report. */
export class VaultError extends Error {
  readonly diagnostic: Diagnostic;

  constructor(diagnostic: Diagnostic) {
    super(diagnostic.summary);
    this.diagnostic = diagnostic;
  }
}
