/** @module Derives the names of a step or handler from a compiled resource address, without the configuration. */

import { splitResourceName } from "../compiler/index.ts";
import {
  formatAddress,
  formatModulePath,
  type InstanceKey,
  inModule,
  parseAddress,
  parseModule,
  type StepInstanceKeyParts,
  splitHostKey,
  splitResourceAddress,
  withKey,
} from "../values/address.ts";
import type { StepIdentity } from "../values/step-name.ts";

/** The name of a step or handler, and the name of its circuit. */
export interface StepOrHandlerName {
  readonly circuit: string;
  readonly member: string;
}

/** Parses the circuit, step name and host from an instance address such as `conn3x_file.web__config["web1"]`. */
export function subjectFromAddress(address: string): StepIdentity {
  const parsed = parseAddress(address);
  const origin = parsed && originFromAddress(formatAddress({ ...parsed, key: undefined }));
  if (origin === undefined) return { address };
  const { host, own } = parseHostKey(parsed?.key) ?? {};
  return { address, ...origin, host, ...(own === undefined ? {} : { ownKey: own }) };
}

/**
 * Parses the circuit and the step or handler name from a resource address such as `conn3x_file.web__config`. A resource
 * type that ends in `_action` is a handler.
 *
 * @returns undefined for a resource that was not compiled from a circuit
 */
export function originFromAddress(
  address: string,
): (StepOrHandlerName & { readonly role: "step" | "handler" }) | undefined {
  const { module, type, name } = splitResourceAddress(address);
  const names = splitResourceName(name);
  return (
    names && { ...qualifyByModuleAddress(names, module), role: type.endsWith("_action") ? "handler" : "step" }
  );
}

/**
 * Prefixes the name of a step or handler with the module calls in a module address, as in `site["blog"]/root`. Only the
 * compiler generates module names of the form `CIRCUIT__NAME`, so such a name identifies a call in a circuit.
 */
export function qualifyByModuleAddress(
  { circuit, member }: StepOrHandlerName,
  address: string,
): StepOrHandlerName {
  const modules = address.includes("__") ? (parseModule(address) ?? []) : [];
  const last = modules.at(-1);
  const call = last && splitResourceName(last.name);
  if (last === undefined || call === undefined) return { circuit: inModule(address, circuit), member };
  return qualifyByModuleAddress(
    { circuit: call.circuit, member: `${withKey(call.member, last.key)}/${member}` },
    formatModulePath({ modules: modules.slice(0, -1) }),
  );
}

/** Splits an instance key into the host name and the step's `for_each` key. */
export const parseHostKey = (key: InstanceKey): StepInstanceKeyParts | undefined =>
  typeof key === "string" ? splitHostKey(key) : undefined;
