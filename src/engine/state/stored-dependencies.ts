/**
 * @module Resolves the `dependencies` lists in a state to full resource addresses. The stored addresses omit module
 * instance keys.
 */
import { parseAddress, withoutModuleKeys } from "../../values/address.ts";

/**
 * Returns a function that expands an entry in a resource's `dependencies` list to full addresses. The state omits
 * module keys, so `module.a.x` could mean any instance of `module.a`. For a resource inside `module.a["k"]`, only that
 * same module instance matches.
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
    inModules.getOrInsert(name, []).push(address);
  }
  return (resource, dependency) => {
    if (!dependency.startsWith("module.")) return known.has(dependency) ? [dependency] : [];
    return (inModules.get(dependency) ?? []).filter((address) => hasSameModuleInstances(resource, address));
  };
}

/**
 * Checks whether two resources are in the same instance of every module that they share. For example, it returns false
 * for resources in `module.a["x"]` and `module.a["y"]`.
 */
function hasSameModuleInstances(a: string, b: string): boolean {
  const [left, right] = [parseAddress(a)?.modules ?? [], parseAddress(b)?.modules ?? []];
  for (const [at, { name, key }] of left.entries()) {
    if (right[at]?.name !== name) return true;
    if (right[at]?.key !== key) return false;
  }
  return true;
}
