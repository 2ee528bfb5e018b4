/**
 * @module The parts of a system kind that plan and act: `guarded`, with warnings and effects for the plan.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { ResourceSchema } from "../../../values/schema/schema.ts";
import type { PlanContext, StepKind } from "../kind.ts";
import { guarded } from "../obstacles.ts";
import type { Operation, ScriptOperation } from "../operation.ts";
import { hasUnknown } from "../plain-settings.ts";

/** For kinds whose reads have facts also where the object does not exist. No function gets an unknown value. */
export interface Convergence<F> {
  /** What the object is called in errors: `mount`. */
  readonly noun: string;
  readonly schema: ResourceSchema;
  /** Why the wanted state cannot be reached, or must not be. */
  readonly obstacle?: (want: PlainObject, facts: F, prior?: PlainObject) => Diagnostic | undefined;
  /** Warnings of a plan. */
  readonly warnings?: (want: PlainObject, facts: F, around?: PlanContext) => readonly Diagnostic[];
  /** Lines of a plan about effects that the settings do not show. Each follows the word "also". */
  readonly effects?: (want: PlainObject, facts: F) => readonly string[];
  readonly operate: (want: PlainObject, facts: F, prior?: PlainObject) => readonly Operation[];
  /** Unset: there is nothing to remove. */
  readonly remove?: (prior: PlainObject, facts: F, holderMade: boolean) => readonly Operation[];
}

type Acting<F> = Pick<StepKind<F>, "schema" | "planCheck" | "besides" | "operate" | "remove">;

export function converging<F>(kind: Convergence<F>): Acting<F> {
  const { noun, schema, warnings, effects } = kind;
  const obstacles = (object: PlainObject, facts: F, prior?: PlainObject) => {
    const want = whenKnown(schema, object);
    const error = want && kind.obstacle?.(want, facts, prior);
    return error === undefined ? [] : [error];
  };
  const acting = guarded({ noun, obstacles, operate: kind.operate, remove: kind.remove ?? (() => []) });
  return {
    ...acting,
    schema,
    planCheck(object, found, around) {
      const want = whenKnown(schema, object);
      const warned = want && found.state === "present" ? warnings?.(want, found.facts, around) : undefined;
      return [...acting.planCheck(object, found, around), ...(warned ?? [])];
    },
    besides(facts, object) {
      const want = whenKnown(schema, object);
      const text = (want && effects?.(want, facts)) ?? [];
      return text.length === 0 ? undefined : { text, removes: [] };
    },
  };
}

/** The object with null for computed attributes that are unknown; undefined while one of its settings is unknown. */
function whenKnown({ attributes }: ResourceSchema, object: PlainObject): PlainObject | undefined {
  const unknown = Object.keys(attributes).filter((name) => hasUnknown(object[name] ?? null));
  if (unknown.some((name) => attributes[name]!.computed !== true)) return undefined;
  return { ...object, ...Object.fromEntries(unknown.map((name) => [name, null])) };
}

type Extras = Pick<ScriptOperation, "advice" | "warns" | "work">;

/** A script that ends at once. */
export const quickScript = (purpose: string, script: Script, extras: Extras = {}): ScriptOperation => ({
  do: "script",
  purpose,
  script,
  own: false,
  ...extras,
});

/** A script that may take long, or leave a process running. */
export const slowScript = (purpose: string, script: Script, extras: Extras = {}): ScriptOperation => ({
  ...quickScript(purpose, script, extras),
  own: true,
});
