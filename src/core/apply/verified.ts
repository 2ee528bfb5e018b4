/**
 * @module Checks that an object is as wanted after its operations.
 */

import { isDeepStrictEqual } from "node:util";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { withFailureCause } from "../../diagnostics/failure-cause.ts";
import { visible } from "../../diagnostics/visible.ts";
import { type Difference, describeDifferences, displayName } from "../../resources/framework/differences.ts";
import type { Found } from "../../resources/framework/reading.ts";
import { at, formatPath } from "../../values/path.ts";
import type { PlainObject } from "../../values/plain.ts";
import { attributesOf, hideValues, type Show } from "../../values/schema/schema.ts";
import { Failure } from "../context.ts";
import { type AnyStep, exactNames, isOurs } from "../read/ours.ts";

/**
 * @returns the object as the host has it, with its facts and exact names
 * @throws Failure when it is not as wanted
 */
export function verified(kind: AnyStep, want: PlainObject, after: Found<unknown>, show: Show) {
  const mismatch = mismatchOf(kind, want, after, show);
  if (after.state === "unreadable") throw mismatch(`it ${after.why}`);
  if (after.state === "absent" || !isOurs(kind, after.facts, want)) throw mismatch("it is not there");
  const { facts } = after;
  const observed = kind.observe(facts, want);
  const wrong = attributesOf(kind.schema).find(
    ([name, attribute]) =>
      attribute.observed && want[name] !== null && !isDeepStrictEqual(want[name], observed[name]),
  );
  if (wrong !== undefined) {
    const [name] = wrong;
    const differences = describeDifferences(
      kind.differences,
      name,
      { expected: want, found: observed },
      { facts },
    );
    if (differences !== undefined)
      throw mismatch(`it still differed from the configuration${listDifferences(differences, show)}`);
    throw mismatch(`its ${formatPath(at(displayName(kind.schema, name)))} is another`);
  }
  return { facts, observed, exact: exactNames(kind, facts, observed) };
}

/** @throws Failure unless the object is gone */
export function expectGone(kind: AnyStep, prior: PlainObject, after: Found<unknown>): void {
  const mismatch = mismatchOf(kind, prior, after, hideValues);
  if (after.state === "unreadable") throw mismatch(`it ${after.why}`);
  if (after.state === "present" && isOurs(kind, after.facts, prior)) throw mismatch("it is still there");
}

const mismatchOf =
  (kind: AnyStep, want: PlainObject, after: Found<unknown>, show: Show) =>
  (problem: string): Failure => {
    const cause = kind.explainMismatch?.(want, after, show) ?? "Somebody else may be changing it.";
    const detail = `${kind.id.of(want)}: everything was done, and when it was read again ${problem}. ${cause}`;
    const error = errorDiagnostic("verification-failed", "Host does not show what was done", detail);
    return new Failure(withFailureCause(error, after.state === "unreadable" ? after.cause : undefined));
  };

/** Returns the first differences as further sentences without the last full stop, or nothing if values may not be shown. */
const listDifferences = (differences: readonly Difference[], show: Show): string =>
  show(
    differences
      .slice(0, 5)
      .map(({ text }) => `. ${visible(text).replace(/\.$/, "")}`)
      .join(""),
  );
