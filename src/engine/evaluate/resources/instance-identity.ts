/** @module Determines the circuit, the step or handler, and the host that a resource instance belongs to. */

import type { Resource } from "../../../compiler/index.ts";
import { type InstanceKey, inModule, instanceAddress, withKey } from "../../../values/address.ts";
import type { EventSubject } from "../../event.ts";
import {
  originFromAddress,
  parseHostKey,
  qualifyByModuleAddress,
  type StepOrHandlerName,
} from "../../step-address.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import { getHostKey, type InstanceExpansion } from "./instance-expansion.ts";

/** Identifies a resource instance by its address, circuit, step or handler name, and host. */
export interface InstanceIdentity extends EventSubject {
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
  expansion?: InstanceExpansion,
): InstanceIdentity {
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

/** A module instance, or only its address if it comes from a state or from another engine's plan. */
type ModuleInstanceOrAddress = ModuleInstance | string;

const moduleAddress = (module: ModuleInstanceOrAddress): string =>
  typeof module === "string" ? module : module.address;

/** Returns a copy of the resource with the module path added to its address, circuit name and step name. */
export function qualifyResource(resource: Resource, module: ModuleInstanceOrAddress): Resource {
  if (moduleAddress(module) === "") return resource;
  const { address, origin } = resource;
  return {
    ...resource,
    address: inModule(moduleAddress(module), address),
    origin: origin && { ...origin, ...qualifyMember(origin, module) },
  };
}

/**
 * Returns the full name of a step or handler. Inside a module, the name is prefixed with the module calls, as in
 * `nginx/site` or `site["blog"]/root`, and the circuit is the outermost caller.
 */
function qualifyMember(name: StepOrHandlerName, module: ModuleInstanceOrAddress): StepOrHandlerName {
  if (typeof module === "string") return qualifyByModuleAddress(name, module);
  const { caller } = module;
  const call = caller?.call.member;
  if (caller === undefined || call === undefined)
    return { circuit: inModule(module.address, name.circuit), member: name.member };
  return qualifyMember(
    { circuit: call.circuit, member: `${withKey(call.name, caller.key)}/${name.member}` },
    caller.module,
  );
}

/** Returns both names of a circuit: with its module path and without it. */
export const circuitNames = (circuit: string): readonly [string, string] => [
  circuit,
  circuit.slice(circuit.lastIndexOf(".") + 1),
];

type StepOrHandlerIdentity = Pick<InstanceIdentity, "circuit" | "member" | "role">;

const configuredOrigin = ({ origin }: Resource): StepOrHandlerIdentity | undefined =>
  origin && { circuit: origin.circuit, member: origin.member, role: origin.role };
