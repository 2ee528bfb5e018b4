/** @module Expands a `moved` block that renames a host into one move for each resource instance on that host. */
import { formatHostKey } from "../../values/address.ts";
import { literalKeys } from "../hosts/literal-expressions.ts";
import type { ModuleCall, MovedBlock, Resource, ResourceOrModuleAddress } from "../model.ts";

type RenamedHost = Required<Pick<MovedBlock, "hosts" | "range">>;

/**
 * Returns the `moved` blocks that transfer a resource's instances from a host's old name to its new name.
 * @param modules the path of the module instance that contains the resource
 */
export function expandHostMoveForResource(
  { hosts, range }: RenamedHost,
  { type, name, origin }: Resource,
  modules: ResourceOrModuleAddress["modules"] = [],
): readonly MovedBlock[] {
  const at = (key: string | undefined): ResourceOrModuleAddress => ({
    modules,
    resource: { type, name, key },
  });
  const keys = origin?.ownKeys === true ? origin.literalKeys : [undefined];
  if (keys === undefined) return [{ from: at(undefined), to: at(undefined), hosts, range }];
  return keys.map((own) => ({
    from: at(formatHostKey({ host: hosts.from, own })),
    to: at(formatHostKey({ host: hosts.to, own })),
    range,
  }));
}

/**
 * Returns the `moved` blocks that are needed inside a module when a host is renamed. If the module's resource instances
 * are not known at compile time, a single block covers the whole module.
 */
export function expandHostMoveForCall(
  renamed: RenamedHost,
  { name, forEach, configuration, member }: ModuleCall,
  outer: ResourceOrModuleAddress["modules"] = [],
): readonly MovedBlock[] {
  const keys = forEach === undefined ? [undefined] : literalKeys(forEach);
  if (keys === undefined || configuration === undefined) {
    const whole = { modules: [...outer, { name, key: undefined }], resource: undefined };
    return [{ from: whole, to: whole, ...renamed }];
  }
  const resources = configuration.resources.filter(({ origin }) => origin?.circuit === member?.called);
  const calls = [...configuration.modules.values()].filter((call) => call.member?.circuit === member?.called);
  return keys.flatMap((key) => {
    const modules = [...outer, { name, key }];
    return [
      ...resources.flatMap((resource) => expandHostMoveForResource(renamed, resource, modules)),
      ...calls.flatMap((call) => expandHostMoveForCall(renamed, call, modules)),
    ];
  });
}
