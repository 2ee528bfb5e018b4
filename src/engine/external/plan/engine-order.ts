/**
 * @module The order of resources by the engine's own view of the configuration, which includes the modules that it fetched.
 * Source: https://opentofu.org/docs/internals/json-format/#configuration-representation
 */

import { arrayAt, objectAt, textAt } from "../../../values/json/json-accessors.ts";
import type { Json } from "../../../values/json/json-text.ts";
import { dependencyOrder } from "../../graph/order.ts";

/** @returns addresses without the keys of modules, each after those in its `depends_on`; a module's resources stay together */
export const engineOrder = (plan: Json): readonly string[] =>
  orderIn(objectAt(objectAt(plan, "configuration"), "root_module"));

function orderIn(module: Json): readonly string[] {
  const calls = new Map(
    Object.entries(objectAt(module, "module_calls")).map(([name, call]) => [`module.${name}`, call]),
  );
  const resources = arrayAt(module, "resources").map(
    (resource) => [textAt(resource, "address") ?? "", resource] as const,
  );
  const dependencies = new Map(
    [...resources, ...calls].map(([address, block]) => [address, arrayAt(block, "depends_on").map(String)]),
  );
  return dependencyOrder(dependencies).names.flatMap((name) =>
    calls.has(name)
      ? orderIn(objectAt(calls.get(name), "module")).map((inner) => `${name}.${inner}`)
      : [name],
  );
}
