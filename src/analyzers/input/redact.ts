/**
 * @module Removes secrets from a plan before analyzers receive it, so that they cannot leak into a finding in any
 * encoding.
 */
import { isSecretName } from "../../diagnostics/source-masking.ts";
import type { Plan, PlannedChange } from "../../engine/index.ts";
import type { PropertyChange } from "../../revision/plan-decision.ts";
import { containsAnyMark, markPaths, unmarkDeep, withMark } from "../../values/marks.ts";
import { rebuild } from "../../values/nested-values.ts";
import { isWithinPath } from "../../values/path.ts";
import { collectStrings } from "../../values/secrets/secret-registry.ts";
import { isNull, isUnknown, stringValue, type Value } from "../../values/value.ts";

/** The placeholder for sensitive values in the plan JSON that analyzers receive. */
export const sensitiveValue = "(sensitive value)";

/** Returns a value from the plan JSON as a string, or undefined if it is sensitive, unknown or not a string. */
export const asPlainString = (json: unknown): string | undefined =>
  typeof json === "string" && json !== sensitiveValue ? json : undefined;

const placeholder = withMark(stringValue(sensitiveValue), "sensitive");

/** Replaces sensitive values with a placeholder, and collects the replaced strings in `secrets`. */
export class SecretRedactor {
  readonly secrets = new Set<string>();

  /**
   * Replaces an entire value with the "(sensitive value)" placeholder. Null and unknown values are returned unchanged,
   * because there is nothing to hide.
   */
  redactAll(value: Value): Value {
    for (const text of collectStrings(value)) this.secrets.add(text);
    return isNull(value) || isUnknown(value) ? value : placeholder;
  }

  /** Redacts the parts of a value that are marked as sensitive. */
  redactMarked(value: Value): Value {
    if (!containsAnyMark(value)) return value;
    return value.marks?.size ? this.redactAll(value) : rebuild(value, (inner) => this.redactMarked(inner));
  }

  /**
   * Redacts values that are sensitive, have a name such as `password`, or equal a known secret. This protects data that
   * was not declared sensitive, such as a variable that lists hosts with their passwords.
   */
  redactByName(name: string, value: Value): Value {
    const { marks, data } = value;
    if (marks?.size || (isSecretName(name) && typeof data !== "boolean")) return this.redactAll(value);
    if (typeof data === "string" && data !== "" && this.secrets.has(data)) return placeholder;
    return rebuild(value, (inner, step) => this.redactByName(String(Object.values(step)[0]), inner));
  }

  redactVariablesAndOutputs(plan: Plan): Required<Pick<Plan, "variables" | "outputs">> {
    const variables = new Map(
      [...(plan.variables ?? [])].map(([name, value]) => [name, this.redactByName(name, value)]),
    );
    const outputs = plan.outputs.map((output) => {
      const side = (value: Value | undefined) =>
        value && (output.sensitive ? this.redactAll(value) : this.redactByName(output.name, value));
      return { ...output, before: side(output.before), after: side(output.after) };
    });
    return { variables, outputs };
  }

  /**
   * Redacts a planned change. An attribute that is sensitive in either the old or the new value is redacted in both,
   * because secrets that are read back from the host are not marked as sensitive.
   */
  redactChange({ differences: _, ...change }: PlannedChange): PlannedChange {
    const { before, after, stored, decision } = change;
    const marks = [before, after].flatMap((object) => unmarkDeep(object).paths);
    const object = (value: Value): Value => this.redactMarked(markPaths(value, marks));
    const difference = ({ path, ...sides }: PropertyChange): PropertyChange => {
      const isMarked = marks.some((mark) => isWithinPath(path, mark.path) || isWithinPath(mark.path, path));
      const side = (value: Value | undefined) =>
        value && (isMarked ? this.redactAll(value) : this.redactMarked(value));
      // Report only the path of the sensitive value itself. A deeper path would reveal the keys of a sensitive map.
      const shown = marks.find((mark) => isWithinPath(path, mark.path))?.path ?? path;
      return { path: shown, before: side(sides.before), after: side(sides.after) };
    };
    return {
      ...change,
      before: object(before),
      after: object(after),
      ...(stored !== undefined && { stored: object(stored) }),
      decision: {
        ...decision,
        edits: decision.edits.map(difference),
        drift: decision.drift.map(difference),
        ...(decision.existing !== undefined && { existing: object(decision.existing) }),
      },
    };
  }
}
