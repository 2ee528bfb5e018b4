/** @module Reads the `maintenance` setting, which marks the instance of a handler kind as a maintenance action. */

import { getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";

/** The type of the resource that records a `maintenance` block on a host. Its instances never run. */
export const maintenanceRecordType = "conn3x_maintenance_action";

/** A `before` action runs when its instance is deleted, and an `after` action when its instance is created (rule C16). */
export type MaintenancePhase = "before" | "after";

/** Returns the phase of a maintenance action, or undefined if the object is null or is not a maintenance action. */
export function getMaintenancePhase(object: Value): MaintenancePhase | undefined {
  const phase = getStringAt(object, at("maintenance", "phase"));
  return phase === "before" || phase === "after" ? phase : undefined;
}

/** Returns the `name` (`CIRCUIT/BLOCK/ACTION`) or the `host` of a maintenance action, or undefined if it has none. */
export const getMaintenanceField = (object: Value, field: "name" | "host"): string | undefined =>
  getStringAt(object, at("maintenance", field));

/** Returns the name of an action on one of several targets, such as `shop/balancer/drain[lb1]`. */
export const withTarget = (name: string, target: string | undefined): string =>
  target === undefined ? name : `${name}[${target.replaceAll("/", "@")}]`;

/** The suffix of a name that stands for the action on all targets. */
export const anyTarget = "[*]";

export const withAnyTarget = (name: string): string => name.replace(/\[.*\]$/, anyTarget);
