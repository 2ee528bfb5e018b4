/**
 * @module Remembers the changes that the provider has planned so far. OpenTofu and Terraform plan one instance at a time,
 * so each problem is reported for the instance that is planned second.
 *
 * OpenTofu starts a new provider process for the apply and does not call it for unchanged resources. Only a destroy passes
 * private data from the plan to that process, so any other change that would delete a shared object must fail the plan.
 */

import { createMissedCommandCheck } from "../handlers/missed-commands.ts";
import { createConflictCheck } from "./find-conflicts.ts";
import { RemovalHazards } from "./removal-hazards.ts";

/** An index of changes that arrive in any order. Each one is compared only with those on the same objects. */
export class PartialView {
  /** Records the planned object of a change, and returns its conflicts with the earlier ones. */
  readonly addConflicts = createConflictCheck();

  readonly removals = new RemovalHazards();

  /** Records a removal or an ending handler, and reports the handlers that will miss a removal. */
  readonly addMissedHandlers = createMissedCommandCheck();
}
