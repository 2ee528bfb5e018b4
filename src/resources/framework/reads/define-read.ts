/** @module Provides `defineRead`, which defines a step kind that only reads its host (rule L1). */

import { omittedResultPattern } from "../../../diagnostics/result-masker.ts";
import type { Plain, PlainObject } from "../../../values/plain-data.ts";
import { bool } from "../../../values/schema/schema.ts";
import type { CommonDefinition, Problems } from "../common-definition.ts";
import { defineStep, omitRollbackSettings } from "../define-step.ts";
import type { DisplayHooks } from "../display-hooks.ts";
import type { FactQuery } from "../fact-query.ts";
import type { IdHooks, OccupancyHooks } from "../occupancy-hooks.ts";
import { reportReadFailure } from "../step-lifecycle.ts";
import type { PartialValues, Planned, SettingDeclarations, Stored } from "../typed-settings.ts";
import type { Mentions } from "./mentions.ts";

/** The options of an attribute that holds a result. A new value is neither drift nor a change since the plan. */
export const readResult = {
  computed: true,
  observed: true,
  volatile: true,
  recorded: true,
  pinned: true,
} as const;

/** The settings that every read has. */
export const readSettings = {
  known_in_plan: bool({
    optional: true,
    description:
      "With `true`, the later steps use the result that the plan reads, and the apply warns if it has changed. With `false`, the result is unknown after any change that can affect it. By default, it is unknown only after a likely cause. Conn3x sets it to `true` if a `for_each` uses the result.",
  }),
  outdated: bool({
    computed: true,
    description: "Whether the apply found another result than the plan, despite `known_in_plan`.",
  }),
};

/**
 * Declares the `sensitive` setting of a read.
 *
 * @param attributes the names of the attributes that then hold the result, formatted as Markdown
 */
export const sensitiveRead = (attributes: string) =>
  bool({
    optional: true,
    description: `Whether the result is secret. It is then available only as ${attributes}, and is hidden in all output together with the values derived from it. It is still stored in the state. Defaults to \`false\`.`,
  });

/** Returns the `incomplete` option of a result in which secrets are masked. */
export const maskedResult = (advice: string, pattern = `${omittedResultPattern}|[(]secret[)]`) => ({
  pattern,
  advice,
});

/** Returns the options of the result `name`, which is null if the `sensitive` setting is true. */
export const publicResult = (name: string, pattern?: string) =>
  ({
    ...readResult,
    availableIf: { setting: "sensitive", is: false, advice: `Use "sensitive_${name}" instead.` },
    incomplete: maskedResult(
      `It contains a secret. Set "sensitive = true", and use "sensitive_${name}".`,
      pattern,
    ),
  }) as const;

/** Returns the options of the result that replaces `name` if the `sensitive` setting is true. */
export const sensitiveResult = (name: string) =>
  ({
    ...readResult,
    sensitive: true,
    availableIf: { setting: "sensitive", is: true, advice: `Set it, or use "${name}" instead.` },
  }) as const;

/** The definition of a read. `F` is the data that its query returns, and `Q` is the query's lookup key. */
interface ReadDefinition<S, F, Q extends Plain> extends CommonDefinition<S> {
  readonly id: IdHooks<NoInfer<S>, NoInfer<F>>;
  readonly query: FactQuery<F, Q, Planned<NoInfer<S>>>;
  /** Converts the data from the host into the results. Omitted results are null. */
  readonly results: (facts: NoInfer<F>, settings: Stored<NoInfer<S>>) => PartialValues<NoInfer<S>>;
  /** Returns the warnings about the results, which plans and applies report. */
  readonly warnings?: (object: Stored<NoInfer<S>>) => Problems;
  /** Returns the paths on which the results depend. Without this hook, any change of the host can affect them. */
  readonly watchedPaths?: (object: Stored<NoInfer<S>>) => readonly (string | null)[];
  /**
   * Returns the existing files that the results come from, and the words of the read's command. Without such a file, every
   * change that can affect the results makes them unknown (rule L2).
   */
  readonly inputs?: (object: Stored<NoInfer<S>>) => Partial<Mentions> | undefined;
  /** Returns the accounts that the read needs. */
  readonly claims?: OccupancyHooks<NoInfer<S>, NoInfer<F>>["claims"];
  readonly display?: DisplayHooks<NoInfer<S>>;
}

/** Defines a read. Its settings must include {@link readSettings}, and its results must have the {@link readResult} options. */
export function defineRead<S extends SettingDeclarations, F, Q extends Plain>({
  id,
  query,
  results,
  warnings,
  watchedPaths,
  inputs,
  claims,
  ...common
}: ReadDefinition<S, F, Q>): ReturnType<typeof defineStep> {
  const names = Object.keys(common.settings).filter((name) => common.settings[name]!.observed);
  const empty = Object.fromEntries(names.map((name) => [name, null]));
  const listWarnings = (object: PlainObject) => warnings?.(object as Stored<S>) ?? [];
  const kind = defineStep<S, F, Q>({
    ...common,
    occupies: { id, reach: "paths", ...(claims && { claims }) },
    read: {
      query,
      values: ({ facts, settings }) => ({ ...empty, ...results(facts, settings) }),
      exists: () => "empty",
      onFailure: reportReadFailure(`result of ${common.name}`),
    },
    apply: () => [],
  });
  const { drift: _, ...blocks } = kind.schema.blocks;
  const listWatchedPaths = (object: PlainObject) =>
    watchedPaths?.(object as Stored<S>).filter((path) => path !== null);
  const findInputs = (object: PlainObject) => ({ paths: [], words: [], ...inputs?.(object as Stored<S>) });
  return {
    ...omitRollbackSettings({ ...kind, schema: { ...kind.schema, blocks } }),
    liveRead: { results: names, listWatchedPaths, findInputs, listWarnings },
  };
}
