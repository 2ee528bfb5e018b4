/** @module Adds shared handlers to the host batches of a rollout under OpenTofu or Terraform (rule C6). */

import { isMarkedAsPending } from "../../../revision/handlers/markers.ts";
import { listRevisions } from "../../../revision/handlers/triggers.ts";
import { getFields } from "../../../values/nested-values.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { getRevision } from "../../plan/idle-revisions.ts";
import type { PlannedChange } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";

/** The shared handlers of one host batch. */
export interface BatchHandlers {
  /** The handlers that the batch may notify. The engine runs those whose triggers have changed. */
  readonly notified: readonly PlannedChange[];
  /**
   * The addresses of the handlers that lose a notifying step in the batch. They must be replaced explicitly, because an
   * earlier batch may already have stored their triggers without that step.
   */
  readonly replace: readonly string[];
}

/**
 * Selects the shared handlers that belong to a host batch.
 *
 * @param changes the changes of the batch's hosts
 * @param isFirst whether this is the first batch, which also runs the handlers that an earlier run left pending
 */
export function selectBatchHandlers(
  handlers: readonly PlannedChange[],
  changes: readonly PlannedChange[],
  isFirst: boolean,
  { resources }: Pick<LoadedConfiguration, "resources">,
): BatchHandlers {
  const changing = changes.filter(({ decision }) => decision.action !== "none");
  const deletions = changing.filter(({ decision }) => decision.action === "delete");
  const isNotifiedBy = (handler: PlannedChange, steps: readonly PlannedChange[]): boolean => {
    const notifiers = resources.get(getResourceAddress(handler))?.notifiers ?? [];
    return steps.some((step) => notifiers.includes(getResourceAddress(step)));
  };
  const losesStep = (handler: PlannedChange): boolean => {
    const triggers = getFields(handler.before)?.get("triggers");
    if (triggers === undefined) return isNotifiedBy(handler, deletions);
    const seen = new Set<unknown>(listRevisions(triggers));
    return deletions.some(({ before }) => seen.has(getRevision(before)?.data));
  };
  const replaced = handlers.filter(losesStep);
  return {
    notified: handlers.filter(
      (handler) =>
        replaced.includes(handler) ||
        isNotifiedBy(handler, changing) ||
        (isFirst && (handler.decision.action === "create" || isMarkedAsPending(handler.before))),
    ),
    // An update is the final run of a handler that has lost all its steps, and a replacement would be skipped.
    replace: replaced.filter(({ decision }) => decision.action !== "update").map(({ address }) => address),
  };
}
