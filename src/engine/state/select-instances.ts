/** @module Finds the resource instances in a state that match the given addresses. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { findClosestName, suggestText } from "../../diagnostics/suggestions.ts";
import { formatModulePath, parseAddress } from "../../values/address.ts";
import { stepAddressExample } from "../step-address.ts";
import type { StoredInstance } from "./stored-instances.ts";

/**
 * Returns the instances that match the addresses. A resource or module address matches all of its instances.
 *
 * @returns an error in `problem` if an address matches no instance
 */
export function selectInstances(
  instances: readonly StoredInstance[],
  addresses: readonly string[],
): { readonly selected: readonly StoredInstance[]; readonly problem?: Diagnostic } {
  const known = new Set(instances.flatMap(listMatchingAddresses));
  const unknown = addresses.find((address) => !known.has(address));
  if (unknown !== undefined) return { selected: [], problem: addressNotFoundError(unknown, known) };
  const wanted = new Set(addresses);
  return {
    selected: instances.filter((instance) =>
      listMatchingAddresses(instance).some((name) => wanted.has(name)),
    ),
  };
}

const listMatchingAddresses = ({ address, resource }: StoredInstance): readonly string[] => [
  address,
  resource,
  ...listEnclosingModules(resource),
];

/** Lists the modules that contain a resource, both with and without their keys: `module.a`, `module.a["x"]`. */
function listEnclosingModules(resource: string): readonly string[] {
  if (!resource.startsWith("module.")) return [];
  const { modules = [] } = parseAddress(resource) ?? {};
  return modules.flatMap(({ name, key }, at) => {
    const before = modules.slice(0, at);
    const call = formatModulePath({ modules: [...before, { name, key: undefined }] });
    return key === undefined ? [call] : [call, formatModulePath({ modules: [...before, { name, key }] })];
  });
}

function addressNotFoundError(address: string, known: Iterable<string>): Diagnostic {
  const near = findClosestName(address, known);
  const quotes = /\[[^"\d]/.test(address)
    ? ` Your shell may have removed the quotes around the key. Write the address as '${address.replace(/\[(.*)\]$/, '["$1"]')}'.`
    : "";
  return errorDiagnostic(
    "address-not-in-state",
    "Address not found in state",
    `${address} is not in the state.${near === undefined ? "" : ` ${suggestText(near)}`}${quotes}${address.includes(".") ? "" : ` ${stepAddressExample}`} Run "conn3x state list" to see the available addresses.`,
  );
}
