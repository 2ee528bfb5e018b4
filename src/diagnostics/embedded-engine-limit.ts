/** @module Recognises the errors that only the embedded engine may have. */
import type { Diagnostic } from "./diagnostic.ts";

/**
 * Checks whether an evaluation error may not occur in OpenTofu or Terraform. Such an error must not stop a command that
 * also serves those engines. The value of the expression is unknown.
 */
export const isEmbeddedEngineLimit = ({ code }: Diagnostic): boolean =>
  code === "unsupported-feature" || code === "unknown-function";
