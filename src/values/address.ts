/**
 * @module Parses and formats resource and instance addresses, such as `module.a["x"].conn3x_file.web__config["web1"]`.
 */
import { identifierPattern, toUnicodeEscape } from "./lexical-rules.ts";

/**
 * The key of a resource or module instance: a string for `for_each`, a number for `count`, or undefined for a single
 * instance.
 */
export type InstanceKey = string | number | undefined;

/** One module call in a resource address, such as `module.a["x"]`. */
export interface ModulePathSegment {
  readonly name: string;
  readonly key: InstanceKey;
}

/** The parsed address of a resource instance. If `key` is undefined, it may also refer to the whole resource. */
export interface InstanceAddress {
  /** The module calls that lead to the resource, outermost first. The list is empty for the root module. */
  readonly modules: readonly ModulePathSegment[];
  readonly type: string;
  readonly name: string;
  readonly key: InstanceKey;
}

/** Appends an instance key to a name, giving `a`, `a[0]` or `a["x"]`. */
export function withKey(name: string, key: InstanceKey): string {
  if (key === undefined) return name;
  return typeof key === "number" ? `${name}[${key}]` : `${name}[${quoteKey(key)}]`;
}

/** Quotes a key as OpenTofu does in addresses, with HCL escapes for template sequences and non-printable characters. */
function quoteKey(key: string): string {
  return JSON.stringify(key)
    .replace(/([$%])\{/g, "$1$1{")
    .replace(nonPrintable, toUnicodeEscape);
}

/** Matches the characters of the Basic Multilingual Plane that Go's `unicode.IsPrint` rejects. */
const nonPrintable = /(?! )(?![\u{10000}-\u{10ffff}])[\p{Cc}\p{Cf}\p{Co}\p{Z}]/gu;

/** Formats the module part of an address, such as `module.a["x"].module.b`. The result is empty for the root module. */
export const formatModulePath = ({ modules }: Pick<InstanceAddress, "modules">): string =>
  modules.map((step) => `module.${withKey(step.name, step.key)}`).join(".");

export function formatAddress({ modules, type, name, key }: InstanceAddress): string {
  const module = formatModulePath({ modules });
  return `${module === "" ? "" : `${module}.`}${type}.${withKey(name, key)}`;
}

/** Formats the address of an instance's resource, which has the keys of its modules but not its own. */
export const formatResourceAddress = (address: InstanceAddress): string =>
  formatAddress({ ...address, key: undefined });

/** Removes the instance key from an address. An invalid address is returned unchanged. */
export function withoutInstanceKey(address: string): string {
  const parsed = parseAddress(address);
  return parsed === undefined ? address : formatResourceAddress(parsed);
}

/** The parts of a resource's address. */
export interface ParsedResourceAddress {
  /** The module address, such as `module.a["x"].module.b`. It is empty for the root module. */
  readonly module: string;
  /** The resource type, such as `conn3x_file`. */
  readonly type: string;
  /** The resource name, such as `web__config`. */
  readonly name: string;
}

/**
 * Combines a resource address and an instance key into an address such as `module.a.conn3x_file.web__config["web1"]`.
 */
export const instanceAddress = (resource: string, key: InstanceKey): string => withKey(resource, key);

export const resourceAddress = ({ module, type, name }: ParsedResourceAddress): string =>
  inModule(module, `${type}.${name}`);

/** Converts an address that is relative to a module into an absolute address. */
export const inModule = (module: string, address: string): string =>
  module === "" ? address : `${module}.${address}`;

/**
 * Splits a resource address into its module, type and name.
 *
 * @param address must not have an instance key, because the address is split at its last two dots
 */
export function splitResourceAddress(address: string): ParsedResourceAddress {
  const name = address.lastIndexOf(".");
  const type = address.lastIndexOf(".", name - 1);
  return {
    module: type === -1 ? "" : address.slice(0, type),
    type: address.slice(type + 1, name),
    name: address.slice(name + 1),
  };
}

/**
 * Removes the module instance keys from a resource address. State files record dependencies in this form:
 * `module.a.conn3x_file.web__config`.
 */
export const withoutModuleKeys = (address: string): string =>
  address.startsWith("module.") ? address.replace(/\[(?:\d+|"(?:[^"\\]|\\.)*")\]/g, "") : address;

/**
 * Formats the names of nested module calls as an address such as `module.a.module.b`. The result is empty for the root
 * module.
 */
export const formatCallPath = (path: readonly string[]): string =>
  formatModulePath({ modules: path.map((name) => ({ name, key: undefined })) });

/** Removes the suffix, such as `(deposed 1a2b3c4d)`, that OpenTofu appends to the address of a deposed object. */
export const withoutDeposedKey = (text: string): string => text.replace(/ \(deposed (?:object )?\w+\)$/, "");

const index = String.raw`\[(?:\d+|"(?:[^"\\]|\\.)*")\]`;
const step = new RegExp(String.raw`(?<name>${identifierPattern})(?<index>${index})?(?:\.|$)`, "suy");

/** Parses the address of a resource or instance. Returns undefined if the address is invalid. */
export function parseAddress(text: string): InstanceAddress | undefined {
  const steps = parseSegments(text);
  if (steps === undefined) return undefined;
  const modules: ModulePathSegment[] = [];
  let at = 0;
  for (; steps[at]?.name === "module" && steps[at]?.key === undefined; at += 2) {
    const call = steps[at + 1];
    if (call === undefined) return undefined;
    modules.push(call);
  }
  const [type, last, more] = steps.slice(at);
  if (type === undefined || last === undefined || more !== undefined || type.key !== undefined)
    return undefined;
  return { modules, type: type.name, name: last.name, key: last.key };
}

/** Parses a module address such as `module.a["x"].module.b`. Returns undefined if the address is invalid. */
export function parseModule(text: string): readonly ModulePathSegment[] | undefined {
  const inside = parseAddress(`${text}.type.name`);
  return inside === undefined || inside.modules.length === 0 || inside.type !== "type"
    ? undefined
    : inside.modules;
}

function parseSegments(text: string): readonly ModulePathSegment[] | undefined {
  const steps: ModulePathSegment[] = [];
  step.lastIndex = 0;
  while (step.lastIndex < text.length) {
    const groups = step.exec(text)?.groups;
    if (groups === undefined) return undefined;
    const key = groups.index === undefined ? undefined : parseKey(groups.index.slice(1, -1));
    if (key === null) return undefined;
    steps.push({ name: groups.name ?? "", key });
  }
  return text.endsWith(".") ? undefined : steps;
}

/** Parses the instance key between the brackets of an address. Returns null if the key is invalid. */
function parseKey(text: string): string | number | null {
  try {
    const key: unknown = JSON.parse(text);
    if (typeof key === "number") return Number.isSafeInteger(key) ? key : null;
    return typeof key === "string" ? key.replace(/([$%])\1\{/g, "$1{") : null;
  } catch {
    return null;
  }
}

/** Returns a resource type as it is written in references: `conn3x_file`, or `data.conn3x_file` for a data source. */
export const typeAddress = ({ mode, type }: { readonly mode?: "data"; readonly type: string }): string =>
  mode === "data" ? `data.${type}` : type;

/** The parts of a step's instance key, such as `web1/curl`: the host name and an optional `for_each` key. */
export interface StepInstanceKeyParts {
  /** The name of the host. */
  readonly host: string;
  /** The key in the step's `for_each`, or undefined if the step has no `for_each`. */
  readonly own: string | undefined;
}

/** Formats the instance key of a step, such as `web1` or `web1/curl`. */
export const formatHostKey = ({ host, own }: StepInstanceKeyParts): string =>
  own === undefined ? host : `${host}/${own}`;

/**
 * Splits a step's instance key, such as `web1/curl`, into the host name and the `for_each` key. Host names cannot
 * contain slashes. Use it only if the parts are not available separately, for example for an instance that was removed
 * from the configuration.
 */
export function splitHostKey(key: string): StepInstanceKeyParts {
  const slash = key.indexOf("/");
  return slash === -1
    ? { host: key, own: undefined }
    : { host: key.slice(0, slash), own: key.slice(slash + 1) };
}

/** Checks whether an address equals `outer`, or names an instance or a member of it. */
export const isWithinAddress = (address: string, outer: string): boolean =>
  address === outer || address.startsWith(`${outer}.`) || address.startsWith(`${outer}[`);
