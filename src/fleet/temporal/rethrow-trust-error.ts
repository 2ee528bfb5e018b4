/** @module Adapts signing errors to the contract of a run's handle, whose callers expect only `BackendError`. */
import { BackendError } from "../../engine/state/state-backend.ts";
import { TrustError } from "../trust/trust-error.ts";

/** Throws a `TrustError` as a `BackendError` with the same diagnostic, and any other error unchanged. */
export function rethrowTrustError(error: unknown): never {
  if (!(error instanceof TrustError)) throw error;
  const { code, summary, detail } = error.diagnostic;
  throw new BackendError(code, summary, detail);
}
