/**
 * @module A plan without its secrets. What an analyzer never gets it cannot put into a finding, in whatever encoding.
 */
import { isSecretName } from "../../diagnostics/source-masking.ts";
import type { Plan, PlannedChange } from "../../engine/index.ts";
import type { PropertyChange } from "../../revision/decision.ts";
import { markPaths, unmarkDeep, withMark } from "../../values/marks.ts";
import { within } from "../../values/path.ts";
import { textsOf } from "../../values/secrets/secret-registry.ts";
import { isNull, isUnknown, stringValue, type Value } from "../../values/value.ts";
import { rebuild } from "../../values/walk.ts";

/** The string that replaces a sensitive value in a snapshot. */
export const sensitiveValue = "(sensitive value)";

/** Returns a string from a snapshot, or undefined if the value is sensitive, unknown or not a string. */
export const textOf = (json: unknown): string | undefined =>
  typeof json === "string" && json !== sensitiveValue ? json : undefined;

const placeholder = withMark(stringValue(sensitiveValue), "sensitive");

/** Replaces sensitive values, and remembers their texts. */
export class Redactor {
  readonly secrets = new Set<string>();

  /** Takes all of a value for a secret. Whether it is set or known is none. */
  whole(value: Value): Value {
    for (const text of textsOf(value)) this.secrets.add(text);
    return isNull(value) || isUnknown(value) ? value : placeholder;
  }

  marked(value: Value): Value {
    return value.marks?.size ? this.whole(value) : rebuild(value, (inner) => this.marked(inner));
  }

  /** For what nobody may have declared sensitive, like a variable with hosts and their passwords: also by names and known texts. */
  named(name: string, value: Value): Value {
    const { marks, data } = value;
    if (marks?.size || (isSecretName(name) && typeof data !== "boolean")) return this.whole(value);
    if (typeof data === "string" && data !== "" && this.secrets.has(data)) return placeholder;
    return rebuild(value, (inner, step) => this.named(String(Object.values(step)[0]), inner));
  }

  namedValues(plan: Plan): Required<Pick<Plan, "variables" | "outputs">> {
    const variables = new Map(
      [...(plan.variables ?? [])].map(([name, value]) => [name, this.named(name, value)]),
    );
    const outputs = plan.outputs.map((output) => {
      const side = (value: Value | undefined) =>
        value && (output.sensitive ? this.whole(value) : this.named(output.name, value));
      return { ...output, before: side(output.before), after: side(output.after) };
    });
    return { variables, outputs };
  }

  /** What is sensitive on one side is hidden on all: the host's copy of a secret has no mark. */
  change({ differences: _, ...change }: PlannedChange): PlannedChange {
    const { before, after, stored, decision } = change;
    const marks = [before, after].flatMap((object) => unmarkDeep(object).paths);
    const object = (value: Value): Value => this.marked(markPaths(value, marks));
    const difference = ({ path, ...sides }: PropertyChange): PropertyChange => {
      const isMarked = marks.some((mark) => within(path, mark.path) || within(mark.path, path));
      const side = (value: Value | undefined) => value && (isMarked ? this.whole(value) : this.marked(value));
      // The keys of a sensitive map are part of it.
      const shown = marks.find((mark) => within(path, mark.path))?.path ?? path;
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
