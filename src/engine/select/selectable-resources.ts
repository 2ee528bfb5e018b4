/**
 * @module Describes the resources that can be selected, from the configuration or the state, with every name that can
 * select them.
 */
import {
  type InstanceKey,
  inModule,
  parseAddress,
  withKey,
  withoutModuleKeys,
} from "../../values/address.ts";
import type { LoadedConfiguration, LoadedResource } from "../evaluate/load-configuration.ts";
import {
  circuitNames,
  getInstanceSubject,
  type InstanceIdentity,
} from "../evaluate/resources/instance-identity.ts";
import { parseStepPath, type StepPath } from "./step-pattern.ts";

/**
 * The part of the state that options such as `-target` need: instances and their dependencies, keyed by resource
 * address.
 */
export interface StoredResources {
  readonly resources: ReadonlyMap<
    string,
    { readonly instances: ReadonlyMap<InstanceKey, { readonly dependencies: readonly string[] }> }
  >;
}

export interface SelectableResource extends Pick<InstanceIdentity, "address" | "circuit" | "role"> {
  /** The configured resource, or undefined if the resource exists only in the state. */
  readonly configured: LoadedResource | undefined;
  /** The resource address with and without module keys, and the addresses of all enclosing modules. */
  readonly addresses: readonly string[];
  readonly circuits: readonly string[];
  /** The step path, which is empty for a resource outside circuits. */
  readonly path: StepPath;
  readonly tags: readonly string[];
}

export function createCandidate(address: string, loaded: LoadedConfiguration): SelectableResource {
  const configured = loaded.resources.get(address);
  const { circuit, member, role } = getInstanceSubject(configured?.resource, address, undefined);
  const circuits = circuit === undefined ? [] : circuitNames(circuit);
  return {
    address,
    circuit,
    role,
    configured,
    addresses: listSelectableAddresses(address),
    circuits,
    path: member === undefined ? [] : parseStepPath(`${circuits.at(-1)}/${member}`),
    tags: configured?.resource.origin?.tags ?? [],
  };
}

function listSelectableAddresses(resource: string): readonly string[] {
  if (!resource.startsWith("module.")) return [resource];
  const { modules = [] } = parseAddress(resource) ?? {};
  let [module, withoutKeys] = ["", ""];
  const names = [resource, withoutModuleKeys(resource)];
  for (const { name, key } of modules) {
    const call = inModule(module, `module.${name}`);
    module = inModule(module, `module.${withKey(name, key)}`);
    withoutKeys = inModule(withoutKeys, `module.${name}`);
    names.push(call, module, withoutKeys);
  }
  return names;
}

/** Checks whether a resource is the generated one that gathers `host.facts`. */
export const isFacts = ({ configured }: SelectableResource): boolean =>
  configured?.resource.origin?.kind === "facts";
