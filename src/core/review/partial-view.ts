/**
 * @module Remembers the changes that the provider has planned so far. OpenTofu and Terraform plan one instance at a time,
 * so each problem is reported for the instance that is planned second.
 *
 * The provider cannot keep a shared object. OpenTofu starts a new provider process for the apply and does not call it for
 * unchanged resources, so failing the plan is the only way to prevent the deletion.
 */

import { createMissedHandlerCheck } from "../handlers/missed-handlers.ts";
import { createConflictCheck } from "./find-conflicts.ts";
import { createHazardCheck } from "./removal-hazards.ts";

/** An index of changes that arrive in any order. Each one is compared only with those on the same objects. */
export class PartialView {
  /** Records the planned object of a change, and returns its conflicts with the earlier ones. */
  readonly addConflicts = createConflictCheck();

  /** Records what a change declares and removes, and reports the removals of anything that is still declared. */
  readonly addHazards = createHazardCheck();

  /** Records a removal or an ending handler, and reports the handlers that will miss a removal. */
  readonly addMissedHandlers = createMissedHandlerCheck();
}
