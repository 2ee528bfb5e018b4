/** @module Defines the result of checking the approved changes of one host. */

import type { PlanFinding } from "../stored/planned-private-data.ts";

/** The entries have one key for each object that a change creates, updates or deletes. */
export interface HostCheckResult {
  /** The objects that were as the plan found them. */
  readonly verified: Set<string>;
  /** The findings of the plan for the new objects. */
  readonly findings: Map<string, PlanFinding[]>;
}
