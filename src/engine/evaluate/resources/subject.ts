/**
 * @module The circuit, member and host of an instance.
 */

import { type Resource, splitResourceName } from "../../../compiler/index.ts";
import {
  formatAddress,
  type HostKey,
  type InstanceKey,
  inModule,
  instanceAddress,
  moduleText,
  parseAddress,
  parseModule,
  resourceNameOf,
  storedHostKey,
  withKey,
} from "../../../values/address.ts";
import type { StepIdentity } from "../../../values/step-name.ts";
import type { EventSubject } from "../../event.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import { type Expansion, hostKeyOf } from "./expansion.ts";

export interface Subject extends EventSubject {
  readonly role: "step" | "handler" | undefined;
  /** The own key; absent for a step without a `for_each` of its own. */
  readonly ownKey?: string;
}

/**
 * @param resource as configured; undefined for what is only in the state
 * @param address of the resource
 * @param expansion the instances that are configured, where they are known: of others only the key is left
 */
export function subjectOf(
  resource: Resource | undefined,
  address: string,
  key: InstanceKey,
  expansion?: Expansion,
): Subject {
  const origin = resource === undefined ? formerOrigin(address) : configuredOrigin(resource);
  const { host, own } = (origin && ((expansion && hostKeyOf(expansion, key)) ?? formerHostKey(key))) ?? {};
  return {
    address: instanceAddress(address, key),
    circuit: origin?.circuit,
    member: origin?.member,
    role: origin?.role,
    host,
    ...(own === undefined ? {} : { ownKey: own }),
  };
}

/** Derives the subject from the address of an instance, for callers that have nothing else. */
export function subjectFromAddress(address: string): StepIdentity {
  const parsed = parseAddress(address);
  if (parsed === undefined) return { address };
  return { ...subjectOf(undefined, formatAddress({ ...parsed, key: undefined }), parsed.key), address };
}

/** An instance of a module; only its address where it comes from a state or from another engine's plan. */
type Module = ModuleInstance | string;

const addressOf = (module: Module): string => (typeof module === "string" ? module : module.address);

/** The resource with the address, and with the names of its circuit and member, that it has in all modules. */
export function inAllModules(resource: Resource, module: Module): Resource {
  if (addressOf(module) === "") return resource;
  const { address, origin } = resource;
  return {
    ...resource,
    address: inModule(addressOf(module), address),
    origin: origin && { ...origin, ...inOutermost(origin, module) },
  };
}

interface MemberName {
  readonly circuit: string;
  readonly member: string;
}

/** What is in a module in a circuit belongs to the outermost circuit, as the member `nginx/site` or `site["blog"]/root`. */
function inOutermost({ circuit, member }: MemberName, module: Module): MemberName {
  const call = typeof module === "string" ? callInAddress(module) : configuredCall(module);
  if (call === undefined) return { circuit: inModule(addressOf(module), circuit), member };
  return inOutermost(
    { circuit: call.circuit, member: `${withKey(call.member, call.key)}/${member}` },
    call.parent,
  );
}

/** The `module` block in a circuit that a module is an instance of. */
interface CircuitCall extends MemberName {
  readonly key: InstanceKey;
  readonly parent: Module;
}

function configuredCall({ caller }: ModuleInstance): CircuitCall | undefined {
  const origin = caller?.call.member;
  return origin && { circuit: origin.circuit, member: origin.name, key: caller.key, parent: caller.module };
}

/** The compiler alone names a module `CIRCUIT__NAME`. */
function callInAddress(address: string): CircuitCall | undefined {
  const modules = address.includes("__") ? (parseModule(address) ?? []) : [];
  const last = modules.at(-1);
  const names = last && splitResourceName(last.name);
  return names && { ...names, key: last.key, parent: moduleText({ modules: modules.slice(0, -1) }) };
}

/** What a circuit may be called: with the module that it is in, and without. */
export const circuitNames = (circuit: string): readonly [string, string] => [
  circuit,
  circuit.slice(circuit.lastIndexOf(".") + 1),
];

type Origin = Pick<Subject, "circuit" | "member" | "role">;

const configuredOrigin = ({ origin }: Resource): Origin | undefined =>
  origin && { circuit: origin.circuit, member: origin.member, role: origin.role };

/** Circuits name their resources `CIRCUIT__MEMBER`, and only a handler's type ends with `_action`. */
function formerOrigin(address: string): Origin | undefined {
  const { module, type, name } = resourceNameOf(address);
  const names = splitResourceName(name);
  return names && { ...inOutermost(names, module), role: type.endsWith("_action") ? "handler" : "step" };
}

/** Of an instance that is only stored, or only named: whatever its member is like now. */
const formerHostKey = (key: InstanceKey): HostKey | undefined =>
  typeof key === "string" ? storedHostKey(key) : undefined;
