/**
 * @module Determines which changes are migrations, and which handlers they affect (rule C24). A migration is any work that
 * the old files of a service may not suit. Conn3x cannot tell what a command does, so it counts every unknown one.
 */
import { isReloadCommand } from "../../resources/framework/reload-commands.ts";
import { getMaintenancePhase } from "../../revision/handlers/maintenance-action.ts";
import { isNull, type Value } from "../../values/value.ts";
import { getCommandLine, getMigrationScope, mayRunMigration } from "../guards/kind-safeguards.ts";
import { getStoreName, isOfSameCircuit } from "../objects/restorable-step.ts";

/** Checks whether applying an object runs code that may be a migration. */
export function isMigration(type: string, object: Value): boolean {
  if (isNull(object) || !mayRunMigration(type)) return false;
  if (getMaintenancePhase(object) !== undefined) return false;
  return !isReloadCommand(getCommandLine(object));
}

/** Checks whether a migration affects a handler, given the name of the handler's directory. */
export function affectsHandler(migration: Value, store: string, isOnSameHost: boolean): boolean {
  const { circuits, allHosts } = getMigrationScope(migration);
  if (!isOnSameHost && !allHosts) return false;
  return circuits?.some((circuit) => isOfSameCircuit(getStoreName(circuit), store)) ?? true;
}
