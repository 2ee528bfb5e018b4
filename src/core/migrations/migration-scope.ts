/**
 * @module Determines which changes are migrations, and which handlers they affect (rule C24). A migration is any work that
 * the old files of a service may not suit. Conn3x cannot tell what a command does, so it counts every unknown one.
 */
import { isReloadCommand } from "../../resources/framework/reload-commands.ts";
import { getMaintenancePhase } from "../../revision/handlers/maintenance-action.ts";
import { children, getPath, getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isNull, type Value } from "../../values/value.ts";
import { mayRunMigration } from "../guards/kind-safeguards.ts";
import { getStoreName, isOfSameCircuit } from "../restore/restorable-step.ts";

/** Checks whether applying an object runs code that may be a migration. */
export function isMigration(type: string, object: Value): boolean {
  if (isNull(object) || !mayRunMigration(type)) return false;
  if (getMaintenancePhase(object) !== undefined) return false;
  const argv = getPath(object, at("argv"));
  const words = argv ? [...children(argv)].map(({ data }) => data) : [];
  return !isReloadCommand(getStringAt(object, at("run")) ?? words.map(String).join(" "));
}

/** Checks whether a migration affects a handler, given the name of the handler's directory. */
export function affectsHandler(migration: Value, store: string, isOnSameHost: boolean): boolean {
  const affectsAllHosts = getPath(migration, at("migration_scope", "all_hosts"))?.data === true;
  if (!isOnSameHost && !affectsAllHosts) return false;
  const circuits = getPath(migration, at("migration_scope", "circuits"));
  if (circuits === undefined || isNull(circuits)) return true;
  return [...children(circuits)].some(({ data }) => isOfSameCircuit(getStoreName(String(data)), store));
}
