/**
 * @module Maps a generated resource address back to the step or handler that it was compiled from, without reading the
 * configuration.
 */

import { splitResourceName } from "../compiler/index.ts";
import {
  formatModulePath,
  formatResourceAddress,
  type InstanceKey,
  inModule,
  parseAddress,
  parseModule,
  resourceAddress,
  type StepInstanceKeyParts,
  splitHostKey,
  splitResourceAddress,
  withKey,
  withoutDeposedKey,
} from "../values/address.ts";
import type { StepIdentity } from "../values/step-name.ts";

/** A sentence for errors about a word that is neither an address nor a full step name. */
export const stepAddressExample =
  'A step name must include its circuit. For example, the step that a plan shows as "web / config" is named web/config.';

/** The name of a step or handler (`member`), and the name of the `circuit` block that contains it. */
export interface StepOrHandlerName {
  readonly circuit: string;
  readonly member: string;
}

/**
 * Splits an instance address such as `conn3x_file.web__config["web1"]` into the `circuit` block's name (`web`), the
 * step name (`config`) and the host (`web1`).
 */
export function subjectFromAddress(address: string): StepIdentity & { readonly role?: "step" | "handler" } {
  const parsed = parseAddress(address);
  const origin = parsed && originFromAddress(formatResourceAddress(parsed));
  if (origin === undefined) return { address };
  const { host, own } = parseHostKey(parsed?.key) ?? {};
  return { address, ...origin, host, ...(own === undefined ? {} : { ownKey: own }) };
}

/**
 * Splits a resource address such as `conn3x_file.web__config` into the `circuit` block's name (`web`) and the step or
 * handler name (`config`). Resource types that end in `_action` are handlers.
 *
 * @returns undefined if the resource was not generated from a `circuit` block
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
 * Prefixes the name of a step or handler with the modules that contain it. For example, the step `root` in
 * `module.web__site["blog"]` becomes `site["blog"]/root`. Module names of the form `CIRCUIT__NAME` are only generated
 * for modules that are called from a `circuit` block.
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

/** Returns the module part of a resource or instance address, which may have a suffix such as `(deposed 1a2b3c4d)`. */
export function getModuleAddress(address: string): string {
  if (!address.startsWith("module.")) return "";
  const parsed = parseAddress(withoutDeposedKey(address));
  return parsed === undefined ? "" : formatModulePath(parsed);
}

/** Returns the address of the resource or data source that an instance belongs to. */
export function getResourceAddress({
  address,
  type,
  name,
}: Readonly<Record<"address" | "type" | "name", string>>): string {
  // Only the addresses of managed resources can be parsed. They may contain a module with the name `data`.
  if (!address.includes(`data.${type}.`) || parseAddress(withoutDeposedKey(address)) !== undefined)
    return resourceAddress({ module: getModuleAddress(address), type, name });
  const module = getModuleAddress(address.replace(`data.${type}.${name}`, `${type}.${name}`));
  return resourceAddress({ module, type: `data.${type}`, name });
}
