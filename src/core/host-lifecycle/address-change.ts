/** @module Warns that a new address may leave the objects of a host behind on another machine. */

import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getEndpoint, getSshBlock, mayBeClone } from "../../host/login/index.ts";
import { isNull } from "../../values/value.ts";
import type { PlanRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";

/**
 * Creates the warning for a host whose address has changed.
 * @param change the first sentence of the detail
 * @param before the old address, or a phrase that stands for it
 */
export const addressChangedWarning = (change: string, before: string): Diagnostic =>
  warningDiagnostic(
    "host-address-changed",
    "Host address changed",
    `${change} If this is a different machine, the objects at ${before} stay there and are no longer managed. To remove them, restore the old address, destroy them, and then change the address. If it is the same machine, you can keep its handlers from running: first apply a host_id with the old address and port.`,
  );

/**
 * Returns the warning for the first step of a host with a new address under plain OpenTofu or Terraform. The other engines
 * report the change themselves. The text omits the addresses, because the protocol does not mark sensitive values.
 */
export function warnAboutAddressChange(
  { engine, kinds, walk }: ProviderContext,
  { type, prior, config }: PlanRequest,
): readonly Diagnostic[] {
  if (engine !== "standalone" || isNull(prior) || isNull(config) || kinds.get(type)!.role === "action")
    return [];
  const stored = getSshBlock(prior);
  const configured = getSshBlock(config);
  if (getEndpoint(configured) === undefined || !mayBeClone(stored, configured, undefined)) return [];
  const key = `host-address-changed ${getEndpoint(stored)}`;
  if (walk.isRepeatedWarning(key)) return [];
  return [addressChangedWarning("The address of this resource's host has changed.", "the old address")];
}
