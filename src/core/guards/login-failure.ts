/** @module Classifies and reports the failure of the new login that tests a change. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { HostError } from "../../host/ssh/index.ts";

/** Checks whether a login has failed because of the host, and not because the run has closed its session or lost its lease. */
export const isLoginRefusal = (error: unknown): error is HostError =>
  error instanceof HostError && error.code !== "closed" && error.code !== "fenced";

/** Returns the error for a change after which no new login succeeded. */
export const lockoutError = (detail: string): Diagnostic =>
  errorDiagnostic("login-lockout", "Change would lock Conn3x out of the host", detail);
