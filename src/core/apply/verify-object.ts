/** @module Verifies that a managed object, such as a file or package, is in the desired state after an apply. */

import { isDeepStrictEqual } from "node:util";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { withFailureCause } from "../../diagnostics/failure-cause.ts";
import { hiddenLines, markOutput } from "../../diagnostics/program-output.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { sanitizeText } from "../../diagnostics/terminal-text.ts";
import { describeDifferences } from "../../resources/framework/describe-differences.ts";
import { type Difference, displayName } from "../../resources/framework/drift-descriptions.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { withDefaults } from "../../resources/framework/hook-requests.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { observeObject } from "../../resources/framework/step-lifecycle.ts";
import { at } from "../../values/path.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import { attributeEntries, type ResourceSchema } from "../../values/schema/schema.ts";
import { InstanceFailure } from "../provider-context.ts";
import { belongsToInstance, exactNames } from "../read/step-facts.ts";

/**
 * Compares the facts that were read after an apply with the desired settings.
 * @param hidesValues whether the step has a secret. Any value on the host may then be a former one.
 * @returns the facts, the observed settings and their exact names on the host
 * @throws InstanceFailure if the object is unreadable, missing or not in the desired state
 */
export function verifyObject(
  kind: StepKind,
  desired: PlainObject,
  after: ReadResult<unknown>,
  hidesValues: boolean,
) {
  const mismatch = mismatchFailureFactory(kind, desired, after, hidesValues);
  if (after.state === "unreadable") throw mismatch(`the object ${after.why}`);
  if (after.state === "absent" || !belongsToInstance(kind, after.facts, desired))
    throw mismatch("the expected result was not found on the host");
  const { facts } = after;
  const observed = observeObject(kind, desired, facts);
  const wrong = attributeEntries(kind.schema).find(([name, attribute]) => {
    if (!attribute.observed || desired[name] === null) return false;
    // The apply does not control a value that is only recorded and that can change at any time.
    if (attribute.recorded && attribute.volatile) return false;
    return !isDeepStrictEqual(desired[name], observed[name]);
  });
  if (wrong !== undefined) {
    const [name] = wrong;
    const differences = describeDifferences(kind, name, { expected: desired, found: observed }, { facts });
    if (differences !== undefined) {
      const differs = "the object still differed from the configuration";
      const values = listDifferences(differences);
      throw mismatch(differs, { setting: name, values, withValues: [differs, ...values].join(". ") });
    }
    const setting = quoted(displayName(kind.schema, name));
    const withoutValues = `${setting} does not have the expected value`;
    const actual = formatValue(observed[name]);
    const expected = formatValue(desired[name]);
    // A derived value such as a content hash would be misleading if shown as the value of the setting. A long value is
    // omitted instead of truncated, because the engine could not mask a truncated secret.
    const isDerived = setting !== quoted(name);
    const isLong = Math.max(actual.length, expected.length) > maxValueLength;
    if (isDerived || isLong || isSensitive(kind.schema, desired, name)) throw mismatch(withoutValues);
    const withValues = `${setting} is ${actual} instead of ${expected}`;
    throw mismatch(withoutValues, { setting: name, values: [withValues], withValues });
  }
  return { facts, observed, exact: exactNames(kind, facts, observed) };
}

/**
 * Checks whether an attribute is sensitive or is derived from a sensitive setting. Settings that are null do not count.
 */
function isSensitive({ attributes }: ResourceSchema, desired: PlainObject, name: string): boolean {
  const { follows = [], reveals = [] } = attributes[name]!;
  return [name, ...follows, ...reveals].some(
    (one) => attributes[one]?.sensitive === true && desired[one] !== null,
  );
}

/** The maximum number of characters of a value in a message. */
const maxValueLength = 200;

const formatValue = (value: Plain | undefined): string =>
  typeof value === "string" ? quoted(value) : JSON.stringify(value ?? null);

/**
 * Verifies that a removed object no longer exists.
 * @throws InstanceFailure if the object still exists or cannot be read
 */
export function verifyRemoval(kind: StepKind, prior: PlainObject, after: ReadResult<unknown>): void {
  const mismatch = mismatchFailureFactory(kind, prior, after, true);
  if (after.state === "unreadable") throw mismatch(`the object ${after.why}`);
  if (after.state === "present" && belongsToInstance(kind, after.facts, prior))
    throw mismatch("the object still exists");
}

/** The values that differ from the configuration. */
interface Mismatch {
  readonly setting: string;
  /** One phrase for each difference. */
  readonly values: readonly string[];
  /** The problem, including the values. */
  readonly withValues: string;
}

const mismatchFailureFactory =
  (kind: StepKind, desired: PlainObject, after: ReadResult<unknown>, hidesValues: boolean) =>
  (problem: string, mismatch?: Mismatch): InstanceFailure => {
    // If the read failed, its error already explains the problem, so omit the generic advice.
    const fallback =
      after.state === "unreadable"
        ? ""
        : "Another process may be modifying the object. Run plan again to check.";
    const cause =
      kind.execution?.explainMismatch?.({ settings: withDefaults(kind, desired), after, hidesValues }) ??
      fallback;
    const describe = (text: string) =>
      `${formatId(kind, desired)}: all operations succeeded, but afterwards ${text}. ${cause}`.trimEnd();
    const showsValues = mismatch !== undefined && !hidesValues;
    const detail = showsValues
      ? describe(mismatch.withValues)
      : describe(problem) + formatHiddenValues(mismatch?.values ?? []);
    const error = {
      ...errorDiagnostic("verification-failed", "Failed to verify the change", detail),
      // The engine shows the values only if it has the name of the setting that they belong to, and that setting is not sensitive.
      ...(mismatch && { attribute: at(mismatch.setting) }),
      ...(showsValues && { withoutValues: describe(problem) }),
    };
    return new InstanceFailure(
      withFailureCause(error, after.state === "unreadable" ? after.cause : undefined),
    );
  };

/** Returns the first five differences between the host and the configuration, as phrases for an error message. */
const listDifferences = (differences: readonly Difference[]): readonly string[] =>
  differences.slice(0, 5).map(({ text }) => sanitizeText(text).replace(/\.$/, ""));

/** Returns lines for the end of a message, which only `-show-sensitive` prints. */
function formatHiddenValues(values: readonly string[]): string {
  if (values.length === 0) return "";
  const lines = values.map((value) => `  ${value}`).join("\n");
  return `\nThe differences are:\n${markOutput(lines, () => hiddenLines)}`;
}
