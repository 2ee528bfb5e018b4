/** @module Distinguishes the errors of a host from those of the configuration, for `-keep-going` (rule X6). */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";

/** The codes of the errors that the provider finds on the controller while it reads or plans an instance. */
const controllerErrorCodes: ReadonlySet<string> = new Set([
  "invalid-login-settings",
  "local-directory-read-failed",
  "local-file-read-failed",
  "login-program-not-allowed",
  "login-unavailable",
  "missing-credentials",
  "stale-saved-plan",
]);

/** Checks whether a diagnostic from reading or planning an instance is an error that its host has caused. */
export const isHostFailure = ({ severity, code }: Diagnostic): boolean =>
  severity === "error" && !controllerErrorCodes.has(code);

/** Records an instance's host as failed if work that depends on the host has returned an error. It reports nothing. */
export function blameHost(
  problems: DiagnosticCollector,
  { host }: { readonly host: string | undefined },
  diagnostics: readonly Diagnostic[],
): void {
  if (host !== undefined && diagnostics.some(isHostFailure)) problems.failedHosts.add(host);
}

/** Returns the error with which an apply ends if its plan has excluded failed hosts. */
export const excludedHostsError = (hosts: readonly string[]): Diagnostic =>
  errorDiagnostic(
    "failed-hosts-excluded",
    "Failed hosts were excluded",
    `The plan failed for ${formatNameList(hosts)}, so nothing was changed there or in the dependent steps. Fix the errors of the plan, and run the command again.`,
  );
