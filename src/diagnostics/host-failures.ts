/** @module Collects the failed hosts and their errors over the planning attempts of `-keep-going`. */

import { compareText } from "../values/set-order.ts";
import type { Diagnostic } from "./diagnostic.ts";

/** The hosts that earlier attempts to plan have excluded, with the errors of those attempts. */
export interface HostFailures {
  /** The names in ascending order. */
  readonly hosts: readonly string[];
  readonly errors: readonly Diagnostic[];
}

export const noHostFailures: HostFailures = { hosts: [], errors: [] };

/**
 * Adds the result of a failed attempt. An error in the configuration occurs again in the next attempt, which ends the run.
 *
 * @returns undefined if no further host has failed, so that another attempt would have the same result
 */
export function addHostFailures(
  earlier: HostFailures,
  failed: readonly string[],
  diagnostics: readonly Diagnostic[],
): HostFailures | undefined {
  const hosts = [...new Set([...earlier.hosts, ...failed])].sort(compareText);
  const errors = [...earlier.errors, ...diagnostics.filter(({ severity }) => severity === "error")];
  return hosts.length > earlier.hosts.length ? { hosts, errors } : undefined;
}
