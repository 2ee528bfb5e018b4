/** @module Collects `removed` blocks and matches them against instances. */
import type { Configuration, RemovedBlock } from "../../../compiler/index.ts";
import { parseAddress } from "../../../values/address.ts";
import { walkConfigurations } from "../../evaluate/modules/module-tree.ts";
import type { PlannedInstance } from "../planned-instance.ts";

/** A `removed` block and the path of the module that declares it, such as `["a", "b"]` for `module.a.module.b`. */
export type DeclaredRemovedBlock = RemovedBlock & { readonly path: readonly string[] };

/** Returns the `removed` blocks of a configuration and of all its child modules. */
export const collectRemovedBlocks = (configuration: Configuration): readonly DeclaredRemovedBlock[] =>
  [...walkConfigurations(configuration)].flatMap(({ configuration: { removed }, path }) =>
    removed.map((block) => ({ ...block, path })),
  );

/**
 * Checks whether a `removed` block applies to an instance. A module or resource address without a key covers all of its
 * instances.
 */
export function matchesRemovedBlock(
  { path, from: { modules, resource } }: DeclaredRemovedBlock,
  { resource: address, key }: Pick<PlannedInstance, "resource" | "key">,
): boolean {
  const own = parseAddress(address);
  if (own === undefined) return false;
  const steps = [...path.map((name) => ({ name, key: undefined })), ...modules];
  const isInModule = steps.every(
    (step, at) =>
      step.name === own.modules[at]?.name && (step.key === undefined || step.key === own.modules[at]?.key),
  );
  if (!isInModule) return false;
  if (resource === undefined) return true;
  if (steps.length !== own.modules.length) return false;
  if (resource.type !== own.type || resource.name !== own.name) return false;
  return resource.key === undefined || resource.key === key;
}
