/** @module The rules that decide whether the change of a unit can follow the earlier steps of a step batch. */

import { findServicesByUnit } from "../../framework/index.ts";
import type { ServiceFacts } from "./init-system.ts";
import type { Scope } from "./user-scope.ts";

/** Returns the batch group of a step. Each kind has one for each manager. */
export const getBatchGroup = (kind: string, { user_scope }: Scope): string =>
  typeof user_scope === "string" ? `${kind} of ${user_scope}` : kind;

/** Checks whether a step can start or stop its unit. Later steps may rely on that, also on other hosts, so they must wait. */
export const mayStartOrStop = ({ running }: { readonly running: unknown }): boolean =>
  typeof running === "boolean";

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
