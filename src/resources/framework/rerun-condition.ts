/** @module Decides when to rerun a step that has no state to read back from the host, such as a command (rule C13). */

import { isDeepStrictEqual } from "node:util";
import type { ChangeContext } from "../../revision/decide-instance-action.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import type { Plain } from "../../values/plain-data.ts";
import { isConfigurable } from "../../values/schema/schema.ts";
import type { ModifyRequest } from "./plan-hooks.ts";
import type { Desired, Planned, SettingDeclarations, SettingName, Stored } from "./typed-settings.ts";

/** Decides when to run a step, such as a command, whose effect cannot be read back from the host. */
export interface StepRerunCondition<S> {
  /** The settings whose change runs the step again. */
  readonly decisive: readonly SettingName<S>[];
  /**
   * Returns true if the step is new, if a setting that affects the host has changed since the last apply, or if its last
   * run started and did not succeed.
   */
  readonly hasToRun: (request: {
    readonly desired: Desired<S> | Planned<S>;
    readonly prior: Stored<S> | undefined;
    readonly changing?: ChangeContext | undefined;
  }) => boolean;
  /**
   * The `plan.modify` hook. If the step will run, its outputs (such as `stdout`) become "known after apply". Otherwise
   * they keep their values from the state.
   */
  readonly modifyPlan: (request: ModifyRequest<S>) => void;
}

/**
 * Creates a run condition that reruns a step whenever its triggers, or any other settings that affect the host, change.
 *
 * @param results the computed attributes that are set by running the step
 */
export function runsWhenChanged<S extends SettingDeclarations>(
  settings: S,
  results: readonly SettingName<NoInfer<S>>[],
): StepRerunCondition<S> {
  const decisive: readonly SettingName<S>[] = Object.entries(settings)
    .filter(([, attribute]) => isConfigurable(attribute) && attribute.hostEffect !== false)
    .map(([name]) => name);
  const isWriteOnly = (name: string): boolean => settings[name]!.writeOnly !== undefined;
  const differ = (name: string, before: unknown, after: unknown): boolean =>
    !isDeepStrictEqual(before ?? null, after ?? null) &&
    (before == null ||
      after == null ||
      settings[name]!.equivalent?.(before as Plain, after as Plain) !== true);
  return {
    decisive,
    hasToRun: ({ desired, prior, changing }) =>
      prior === undefined ||
      changing?.isUnfinished === true ||
      decisive.some((name) =>
        isWriteOnly(name)
          ? changing?.changes.some(({ path }) => getRootName(path) === name)
          : differ(name, prior[name], desired[name]),
      ),
    modifyPlan({ diff }) {
      const isChanged = (name: SettingName<S>) =>
        isWriteOnly(name) ? diff.isRewritten(name) : diff.hasEffectiveChange(name);
      if (!diff.isUnfinished && !decisive.some(isChanged)) return;
      for (const name of results) diff.setNewComputed(name);
    },
  };
}
