/** @module The rules that decide whether the change of a unit can follow the earlier steps of a step batch. */

import { findServicesByUnit, type Operation } from "../../framework/index.ts";
import type { ServiceFacts } from "./init-system.ts";
import { selectActions } from "./unit-actions.ts";
import type { Scope } from "./user-scope.ts";

/** Returns the batch group of a step. Each kind has one for each manager. */
export const getBatchGroup = (kind: string, { user_scope }: Scope): string =>
  typeof user_scope === "string" ? `${kind} of ${user_scope}` : kind;

/** Checks whether a running systemd manages a unit, and the unit needs no rollback timer (rule C27). */
export const isBatchable = (name: string, unit: ServiceFacts | undefined): unit is ServiceFacts =>
  unit?.init === "systemd" && !unit.isOffline && findServicesByUnit(unit.id ?? name).length === 0;

interface DesiredState {
  readonly running: boolean | null;
  readonly enabled: boolean | null;
}

export const startsUnit = ({ running }: DesiredState, unit: ServiceFacts): boolean =>
  running === true && (!unit.running || unit.starting === true);

export const keepsState = (desired: DesiredState, unit: ServiceFacts): boolean =>
  !startsUnit(desired, unit) &&
  (desired.enabled ?? unit.enabled) === unit.enabled &&
  !(desired.running === false && (unit.running || unit.awaitsRestart));

interface EarlierStep {
  readonly name?: string | undefined;
  readonly operations: readonly Operation[];
}

/** Returns the units that some steps of a batch start. */
export const listStartedUnits = (steps: readonly EarlierStep[]): readonly string[] =>
  steps.flatMap(({ operations }) => selectActions(operations, "start")).map(({ unit }) => unit);

/** Returns the units whose start a step depends on. The instances of one loop do not depend on each other. */
export const listAwaitedUnits = (
  step: string | undefined,
  earlier: readonly EarlierStep[],
): readonly string[] => listStartedUnits(earlier.filter(({ name }) => name === undefined || name !== step));

/**
 * Checks whether a unit may start while the services of earlier steps are still being watched. If one of them dies, the unit
 * is stopped again, which would not undo the job of a timer or the effects of a target.
 */
export const mayStartDuringWatch = (unit: string, awaited: readonly string[]): boolean =>
  /\.(?:service|socket)$/.test(unit) || !awaited.some((other) => other.endsWith(".service"));
