/** @module Resolves the dependencies in a state, whose addresses omit module instance keys. */
import { parseAddress, withoutModuleKeys } from "../../values/address.ts";

/**
 * Returns a function that resolves a stored dependency of a resource to full resource addresses. If both resources are
 * inside the same module, only the same module instance matches, because instances of a module cannot refer to each
 * other.
 *
 * @param addresses the addresses of all existing resources
 */
export function createDependencyResolver(
  addresses: Iterable<string>,
): (resource: string, dependency: string) => readonly string[] {
  const known = new Set<string>();
  const inModules = new Map<string, string[]>();
  for (const address of addresses) {
    known.add(address);
    if (!address.startsWith("module.")) continue;
    const name = withoutModuleKeys(address);
    inModules.set(name, [...(inModules.get(name) ?? []), address]);
  }
  return (resource, dependency) => {
    if (!dependency.startsWith("module.")) return known.has(dependency) ? [dependency] : [];
    return (inModules.get(dependency) ?? []).filter((address) => hasSameModuleInstances(resource, address));
  };
}

/** Checks whether two resources are in the same instance of every module that contains both. */
function hasSameModuleInstances(a: string, b: string): boolean {
  const [left, right] = [parseAddress(a)?.modules ?? [], parseAddress(b)?.modules ?? []];
  for (const [at, { name, key }] of left.entries()) {
    if (right[at]?.name !== name) return true;
    if (right[at]?.key !== key) return false;
  }
  return true;
}
