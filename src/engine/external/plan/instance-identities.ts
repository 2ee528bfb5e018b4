/**
 * @module Maps a resource address in OpenTofu or Terraform output back to the host and to the step or handler that the
 * resource was compiled from.
 */

import type { Configuration } from "../../../compiler/index.ts";
import {
  formatCallPath,
  type InstanceKey,
  inModule,
  parseAddress,
  resourceAddress,
  withoutDeposedKey,
  withoutModuleKeys,
} from "../../../values/address.ts";
import { memoizeByString } from "../../../values/memoize.ts";
import { walkConfigurations } from "../../evaluate/modules/module-tree.ts";
import {
  getInstanceSubject,
  type InstanceIdentity,
  qualifyResource,
} from "../../evaluate/resources/instance-identity.ts";
import { getModuleAddress } from "../../step-address.ts";

export interface ResourceAddressParts {
  /** The full address in the engine's notation, such as `module.a.conn3x_file.web__config["web1"]`. */
  readonly address: string;
  readonly type: string;
  readonly name: string;
  readonly key: InstanceKey;
}

/** A function that looks up the host and the step or handler for a resource instance address. */
export type InstanceIdentityResolver = (parts: ResourceAddressParts) => InstanceIdentity;

/**
 * Creates a function that looks up the host and the step or handler for a resource instance address. It also handles
 * instances that were removed from the configuration but are still in the state.
 */
export function createSubjectResolver(configuration: Configuration): InstanceIdentityResolver {
  const byAddress = new Map(
    [...walkConfigurations(configuration)].flatMap(({ configuration: { resources }, path }) => {
      const module = formatCallPath(path);
      return resources.map((resource) => [inModule(module, resource.address), resource] as const);
    }),
  );
  const findResource = memoizeByString(maxCachedResources, (resource) => {
    const configured = byAddress.get(withoutModuleKeys(resource));
    return { configured: configured && qualifyResource(configured, getModuleAddress(resource)) };
  });
  return ({ address, type, name, key }) => {
    const noCircuit = { circuit: undefined, member: undefined, role: undefined, host: undefined };
    if (!isConn3xType(type)) return { ...noCircuit, address };
    const resource = resourceAddress({ module: getModuleAddress(address), type, name });
    return { ...getInstanceSubject(findResource(resource).configured, resource, key), address };
  };
}

const maxCachedResources = 1000;

export const isConn3xType = (type: string): boolean => type.startsWith("conn3x_");

/** Parses an instance address. Returns undefined if it is not the address of a managed resource. */
export function parseAddressParts(address: string): ResourceAddressParts | undefined {
  const parsed = parseAddress(withoutDeposedKey(address));
  return parsed && { address, type: parsed.type, name: parsed.name, key: parsed.key };
}
