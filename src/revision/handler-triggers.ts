/** @module Reads the `triggers` of a handler, and marks a stored handler as pending (rules C7, C17). */

import { isEntries } from "../values/compact-entries.ts";
import { isElements, setPath } from "../values/nested-values.ts";
import { at } from "../values/path.ts";
import { stringValue, tupleValue, type Value } from "../values/value.ts";
import { getFields } from "./proposed-new-state.ts";

/** An entry of `triggers` that no step ever has, so that every engine finds a removed trigger in its next plan. */
export const pendingTrigger = "pending";

/** Returns the revisions in the value of a `triggers` setting. */
export function listRevisions({ data }: Value): readonly string[] {
  if (typeof data === "string") return [data];
  if (isElements(data)) return data.flatMap(listRevisions);
  return isEntries(data) ? [...data.values()].flatMap(listRevisions) : [];
}

/** Returns the revisions that an object is triggered by. The list is empty if it is null or has no `triggers`. */
export function listTriggers(object: Value): readonly string[] {
  const triggers = getFields(object)?.get("triggers");
  return triggers === undefined ? [] : listRevisions(triggers);
}

/** Checks whether a stored handler has been notified and has not run since. */
export const isMarkedAsPending = (handler: Value): boolean => listTriggers(handler).includes(pendingTrigger);

/** Returns a stored handler that runs in the next apply, even if the revisions of its steps do not change. */
export const markAsPending = (handler: Value): Value =>
  isMarkedAsPending(handler)
    ? handler
    : setPath(handler, at("triggers"), ({ data }) =>
        tupleValue([...(isElements(data) ? data : []), stringValue(pendingTrigger)]),
      );
