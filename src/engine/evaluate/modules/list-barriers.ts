/** @module Finds the barriers (rule C23) that a resource depends on in the compiled files. */

import { barrierType, getBarrierName } from "../../../compiler/index.ts";
import { inModule } from "../../../values/address.ts";
import type { ModuleInstance } from "./module-instance.ts";

/**
 * Returns the addresses of the barriers of a member's circuit and of the circuits that call its module.
 *
 * @param member the address of a resource or module call, relative to `module`
 */
export function listBarriers(
  { address, configuration, caller }: ModuleInstance,
  member: string,
): readonly string[] {
  const circuit = configuration.circuits.find(({ sequence }) => sequence.includes(member));
  const name = circuit && getBarrierName(circuit);
  return [
    ...(name === undefined ? [] : [inModule(address, `${barrierType}.${name}`)]),
    ...(caller === undefined ? [] : listBarriers(caller.module, `module.${caller.call.name}`)),
  ];
}
