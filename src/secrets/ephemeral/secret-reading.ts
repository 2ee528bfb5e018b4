/** @module Defines the result of reading the secret of an ephemeral resource. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Value } from "../../values/value.ts";

/** The computed attributes of an ephemeral resource, or the reason why they could not be read. */
export type SecretReading = (
  | { readonly attributes: Readonly<Record<string, Value>>; readonly problem?: undefined }
  | { readonly attributes?: undefined; readonly problem: Diagnostic }
) & {
  /** Releases the login that the read used, and returns warnings. It must be called once, also after a failed read. */
  readonly release?: (() => Promise<readonly Diagnostic[]>) | undefined;
};
