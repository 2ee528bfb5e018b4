/**
 * @module Maps a compiled resource instance back to its host, its step or handler, and the enclosing `circuit` block.
 */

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

/** Identifies a resource instance by its address and host, and by the step or handler that it was compiled from. */
export interface InstanceIdentity extends EventSubject {
  readonly role: "step" | "handler" | undefined;
  /** The value of `each.key` for this instance, if the user set `for_each` on the step. */
  readonly ownKey?: string;
  /** Set for a handler that all hosts of its circuit share. Its `host` is the target of its `run_on`. */
  readonly isShared?: true;
}

/**
 * Returns the host of a resource instance and the step or handler that the instance was compiled from.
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
    ...(resource?.origin?.sharesStepName && { sharesStepName: true }),
    ...(resource?.origin?.isShared && { isShared: true }),
  };
}

/**
 * A module instance. Only its address is available if it was read from a state file or from an OpenTofu or Terraform
 * plan.
 */
type ModuleInstanceOrAddress = ModuleInstance | string;

const moduleAddress = (module: ModuleInstanceOrAddress): string =>
  typeof module === "string" ? module : module.address;

/** Returns a copy of the resource whose address and display names are prefixed with the module path. */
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
 * Returns the full name of a step or handler. In a module, the name is prefixed with the names of the `module` blocks,
 * as in `nginx/site` or `site["blog"]/root`. The step then belongs to the outermost `circuit` block that calls the
 * module.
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

/** Returns the full and short names of a `circuit` block, such as `module.a.web` and `web`. */
export const circuitNames = (circuit: string): readonly [string, string] => [
  circuit,
  circuit.slice(circuit.lastIndexOf(".") + 1),
];

type StepOrHandlerIdentity = Pick<InstanceIdentity, "circuit" | "member" | "role">;

const configuredOrigin = ({ origin }: Resource): StepOrHandlerIdentity | undefined =>
  origin && { circuit: origin.circuit, member: origin.member, role: origin.role };

/** Returns the target of an instance whose `run_on` lists several hosts. */
export const getTarget = ({ isShared, host, ownKey }: InstanceIdentity): string | undefined =>
  isShared ? host : ownKey;
