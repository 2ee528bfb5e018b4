/**
 * @module Formats instance addresses and the module tree for OpenTofu's JSON format.
 * Source: https://opentofu.org/docs/internals/json-format/#values-representation
 */
import {
  formatModulePath,
  type InstanceAddress,
  type ModulePathSegment,
  parseAddress,
} from "../../values/address.ts";
import { compareText } from "../../values/set-order.ts";
import type { UrnResolver } from "../../values/urn.ts";
import { compareKeys } from "../state/write-state.ts";
import { arrayJson, objectJson, plainJson } from "./exact-json.ts";

/** The fields that identify a resource instance. */
export interface InstanceAddressFields {
  /** The full address, such as `module.a.conn3x_file.web__config["web1"]`. */
  readonly address: string;
  readonly type: string;
  readonly name: string;
  readonly key: string | number | undefined;
}

/** The names that JSON documents report for an instance in addition to its address. */
export interface InstanceNaming {
  readonly urnOf: UrnResolver;
  /** The provider's source address, including the registry host. */
  readonly providerName: string;
}

/** Returns the JSON fields that identify an instance in a resource change or a resource object. */
export function instanceData(
  { address, type, name, key }: InstanceAddressFields,
  { providerName }: InstanceNaming,
) {
  const module = formatModulePath({ modules: getModulePath(address) });
  return {
    address,
    ...(module !== "" && { module_address: module }),
    mode: "managed",
    type,
    name,
    ...(key !== undefined && { index: key }),
    provider_name: providerName,
  };
}

const getModulePath = (address: string): InstanceAddress["modules"] =>
  address.startsWith("module.") ? (parseAddress(address)?.modules ?? []) : [];

/** Sorts instances as OpenTofu does: by module, type, name and key. */
export function sortInstances<T extends InstanceAddressFields>(items: readonly T[]): readonly T[] {
  const modules = new Map(items.map(({ address }) => [address, getModulePath(address)]));
  return [...items].sort(
    (a, b) =>
      compareModules(modules.get(a.address)!, modules.get(b.address)!) ||
      compareText(a.type, b.type) ||
      compareText(a.name, b.name) ||
      compareKeys(a.key, b.key),
  );
}

function compareModules(a: readonly ModulePathSegment[], b: readonly ModulePathSegment[]): number {
  if (a.length !== b.length) return a.length - b.length;
  for (const [i, step] of a.entries()) {
    const other = b[i]!;
    const order = compareText(step.name, other.name) || compareKeys(step.key, other.key);
    if (order !== 0) return order;
  }
  return 0;
}

interface ModuleJsonNode {
  readonly resources: string[];
  /** The child modules, keyed by address. */
  readonly children: Map<string, ModuleJsonNode>;
}

/** Formats instances as a `root_module` object with nested child modules. */
export function modulesJson<T extends InstanceAddressFields>(
  items: readonly T[],
  json: (item: T) => string,
): string {
  const root: ModuleJsonNode = { resources: [], children: new Map() };
  for (const item of sortInstances(items)) {
    let node = root;
    const modules = getModulePath(item.address);
    for (const depth of modules.keys()) {
      const address = formatModulePath({ modules: modules.slice(0, depth + 1) });
      const child = node.children.getOrInsertComputed(address, () => ({
        resources: [],
        children: new Map(),
      }));
      node = child;
    }
    node.resources.push(json(item));
  }
  return nodeJson(root, undefined);
}

function nodeJson({ resources, children }: ModuleJsonNode, address: string | undefined): string {
  return objectJson({
    resources: resources.length === 0 ? undefined : arrayJson(resources),
    address: address === undefined ? undefined : plainJson(address),
    child_modules:
      children.size === 0
        ? undefined
        : arrayJson([...children].map(([name, child]) => nodeJson(child, name))),
  });
}
