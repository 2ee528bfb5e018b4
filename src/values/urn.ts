/**
 * @module Names of instances that stay the same everywhere, in four parts:
 * `urn:conn3x:NAMESPACE::MODULE::TYPE::NAME` (the form of names in RFC 8141).
 *
 * | part | |
 * |---|---|
 * | NAMESPACE | the workspace: `default` |
 * | MODULE | the calls from the root module inwards, with a slash between them; `.` is the root module |
 * | TYPE | the resource's type: `conn3x_file` |
 * | NAME | the resource's name and the instance's key |
 *
 * A key follows its name: `web__config@web1` (of `for_each`), `web__config,0` (of `count`). Everything but letters,
 * digits and `- . _ ~` is percent-encoded in UTF-8, but for slashes in NAME. So each instance has just one name, and each
 * name just one instance.
 */

import { type InstanceAddress, type InstanceKey, type ModuleStep, parseAddress } from "./address.ts";

/** What a name says. */
export interface InstanceUrn {
  readonly namespace: string;
  readonly address: InstanceAddress;
}

/** What all names start with. */
const urnPrefix = "urn:conn3x:";

const rootModule = ".";

export function formatUrn({ namespace, address }: InstanceUrn): string {
  const { modules, type, name, key } = address;
  const path =
    modules.length === 0 ? rootModule : modules.map((step) => formatSegment(step, percentEncode)).join("/");
  const last = formatSegment({ name, key }, (text) => text.split("/").map(percentEncode).join("/"));
  return `${urnPrefix}${[percentEncode(namespace), path, percentEncode(type), last].join("::")}`;
}

/** The workspace that always exists, and the embedded engine's only one. */
export const defaultWorkspace = "default";

/** @returns undefined for a text that is no such name, or another spelling of one */
export function parseUrn(text: string): InstanceUrn | undefined {
  if (!text.startsWith(urnPrefix)) return undefined;
  const [namespace, path, type, last, ...more] = text.slice(urnPrefix.length).split("::").map(String);
  if (!namespace || !path || !type || !last || more.length > 0) return undefined;
  try {
    const parsed = {
      namespace: decodeURIComponent(namespace),
      address: {
        modules: path === rootModule ? [] : path.split("/").map(parseSegment),
        type: decodeURIComponent(type),
        ...parseSegment(last),
      },
    };
    return formatUrn(parsed) === text ? parsed : undefined;
  } catch {
    return undefined;
  }
}

/** Throws for a text with halves of surrogate pairs, which no text of HCL has. */
const percentEncode = (text: string): string =>
  encodeURIComponent(text).replace(/[!'()*]/g, (one) => `%${one.charCodeAt(0).toString(16).toUpperCase()}`);

function formatSegment({ name, key }: ModuleStep, escaped: (text: string) => string): string {
  if (key === undefined) return percentEncode(name);
  return typeof key === "number" ? `${percentEncode(name)},${key}` : `${percentEncode(name)}@${escaped(key)}`;
}

/** @throws URIError for bytes that are no UTF-8 */
function parseSegment(text: string): ModuleStep {
  const parts = /^(?<name>[^@,]+)(?:@(?<each>.*)|,(?<count>\d+))?$/s.exec(text)?.groups;
  if (parts?.name === undefined) throw new URIError("the URN segment has no name");
  return { name: decodeURIComponent(parts.name), key: parseKey(parts) };
}

function parseKey({ each, count }: Readonly<Record<string, string | undefined>>): InstanceKey {
  if (each !== undefined) return decodeURIComponent(each);
  return count === undefined ? undefined : Number(count);
}

/** The name of an address; undefined for what is none: a part of a state that is kept aside (`… (deposed 1a2b3c4d)`). */
export type UrnResolver = (address: string) => string | undefined;

/** Names of what a workspace has; the embedded engine stores everything in `default`. */
export const createUrnResolver =
  (workspace: string = defaultWorkspace): UrnResolver =>
  (address) => {
    const parsed = parseAddress(address);
    return parsed && formatUrn({ namespace: workspace, address: parsed });
  };
