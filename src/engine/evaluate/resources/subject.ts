/** @module Determines the circuit, the step or handler, and the host that a resource instance belongs to. */

import { type Resource, splitResourceName } from "../../../compiler/index.ts";
import {
  formatAddress,
  formatModulePath,
  type HostKey,
  type InstanceKey,
  inModule,
  instanceAddress,
  parseAddress,
  parseModule,
  splitHostKey,
  splitResourceAddress,
  withKey,
} from "../../../values/address.ts";
import type { StepIdentity } from "../../../values/step-name.ts";
import type { EventSubject } from "../../event.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import { type Expansion, getHostKey } from "./expansion.ts";

/** Identifies a resource instance by its address, circuit, step or handler name, and host. */
export interface InstanceSubject extends EventSubject {
  readonly role: "step" | "handler" | undefined;
  /** The instance's key in the step's own `for_each`. It is absent if the step has no `for_each`. */
  readonly ownKey?: string;
}

/**
 * Returns the circuit, step or handler name, and host of a resource instance.
 *
 * @param resource the configured resource, or undefined if it exists only in the state
 * @param address the address of the resource, without an instance key
 * @param expansion the evaluated `for_each`, if known. Without it, the host name is parsed from the instance key.
 */
export function getInstanceSubject(
  resource: Resource | undefined,
  address: string,
  key: InstanceKey,
  expansion?: Expansion,
): InstanceSubject {
  const origin = resource === undefined ? originFromAddress(address) : configuredOrigin(resource);
  const { host, own } = (origin && ((expansion && getHostKey(expansion, key)) ?? parseHostKey(key))) ?? {};
  return {
    address: instanceAddress(address, key),
    circuit: origin?.circuit,
    member: origin?.member,
    role: origin?.role,
    host,
    ...(own === undefined ? {} : { ownKey: own }),
  };
}

/** Parses the circuit, step name and host from an address such as `conn3x_file.web__config["web1"]`. */
export function subjectFromAddress(address: string): StepIdentity {
  const parsed = parseAddress(address);
  if (parsed === undefined) return { address };
  return {
    ...getInstanceSubject(undefined, formatAddress({ ...parsed, key: undefined }), parsed.key),
    address,
  };
}

/** A module instance, or only its address if it comes from a state or from another engine's plan. */
type ModuleOrAddress = ModuleInstance | string;

const moduleAddress = (module: ModuleOrAddress): string =>
  typeof module === "string" ? module : module.address;

/** Returns a copy of the resource with the module path added to its address, circuit name and step name. */
export function qualifyResource(resource: Resource, module: ModuleOrAddress): Resource {
  if (moduleAddress(module) === "") return resource;
  const { address, origin } = resource;
  return {
    ...resource,
    address: inModule(moduleAddress(module), address),
    origin: origin && { ...origin, ...qualifyMember(origin, module) },
  };
}

interface MemberName {
  readonly circuit: string;
  readonly member: string;
}

/**
 * Returns the full name of a step or handler. Inside a module, the name is prefixed with the module calls, as in
 * `nginx/site` or `site["blog"]/root`, and the circuit is the outermost caller.
 */
function qualifyMember({ circuit, member }: MemberName, module: ModuleOrAddress): MemberName {
  const call = typeof module === "string" ? callFromAddress(module) : configuredCall(module);
  if (call === undefined) return { circuit: inModule(moduleAddress(module), circuit), member };
  return qualifyMember(
    { circuit: call.circuit, member: `${withKey(call.member, call.key)}/${member}` },
    call.parent,
  );
}

/** The `module` block in a circuit that created a module instance. */
interface CircuitCall extends MemberName {
  readonly key: InstanceKey;
  readonly parent: ModuleOrAddress;
}

function configuredCall({ caller }: ModuleInstance): CircuitCall | undefined {
  const origin = caller?.call.member;
  return origin && { circuit: origin.circuit, member: origin.name, key: caller.key, parent: caller.module };
}

/**
 * Derives the circuit's module call from a module address. Only the compiler generates module names of the form
 * `CIRCUIT__NAME`.
 */
function callFromAddress(address: string): CircuitCall | undefined {
  const modules = address.includes("__") ? (parseModule(address) ?? []) : [];
  const last = modules.at(-1);
  const names = last && splitResourceName(last.name);
  return names && { ...names, key: last.key, parent: formatModulePath({ modules: modules.slice(0, -1) }) };
}

/** Returns both names of a circuit: with its module path and without it. */
export const circuitNames = (circuit: string): readonly [string, string] => [
  circuit,
  circuit.slice(circuit.lastIndexOf(".") + 1),
];

type Origin = Pick<InstanceSubject, "circuit" | "member" | "role">;

const configuredOrigin = ({ origin }: Resource): Origin | undefined =>
  origin && { circuit: origin.circuit, member: origin.member, role: origin.role };

/**
 * Parses the circuit and the step or handler name from a resource address such as `conn3x_file.web__config`. A resource
 * type that ends in `_action` is a handler.
 */
function originFromAddress(address: string): Origin | undefined {
  const { module, type, name } = splitResourceAddress(address);
  const names = splitResourceName(name);
  return names && { ...qualifyMember(names, module), role: type.endsWith("_action") ? "handler" : "step" };
}

/** Splits an instance key into the host name and the step's `for_each` key, without consulting the configuration. */
const parseHostKey = (key: InstanceKey): HostKey | undefined =>
  typeof key === "string" ? splitHostKey(key) : undefined;
