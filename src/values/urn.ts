/**
 * @module Formats and parses the URNs (RFC 8141) that identify resource instances. A URN has four parts:
 * `urn:conn3x:NAMESPACE::MODULE::TYPE::NAME`.
 *
 * | Part | Content |
 * |---|---|
 * | NAMESPACE | The workspace, such as `default` |
 * | MODULE | The module calls, outermost first and separated by slashes, or `.` for the root module |
 * | TYPE | The resource type, such as `conn3x_file` |
 * | NAME | The resource name and the instance key |
 *
 * A key is appended to its name, as in `web__config@web1` for `for_each` and `web__config,0` for `count`. All characters
 * except letters, digits and `- . _ ~` are percent-encoded as UTF-8, apart from slashes in NAME. Each instance therefore has
 * exactly one URN, and each URN identifies exactly one instance.
 */

import { type InstanceAddress, type InstanceKey, type ModulePathSegment, parseAddress } from "./address.ts";
import { percentEncode } from "./lexical-rules.ts";

/** The parsed form of an instance's URN. */
export interface InstanceUrn {
  readonly namespace: string;
  readonly address: InstanceAddress;
}

/** The prefix of every Conn3x URN. */
const urnPrefix = "urn:conn3x:";

const rootModule = ".";

export function formatUrn({ namespace, address }: InstanceUrn): string {
  const { modules, type, name, key } = address;
  const path =
    modules.length === 0 ? rootModule : modules.map((step) => formatSegment(step, percentEncode)).join("/");
  const last = formatSegment({ name, key }, (text) => text.split("/").map(percentEncode).join("/"));
  return `${urnPrefix}${[percentEncode(namespace), path, percentEncode(type), last].join("::")}`;
}

/** The name of the workspace that always exists, and that is used unless another one is selected. */
export const defaultWorkspace = "default";

/** Parses an instance's URN. Returns undefined if the URN is invalid or not in canonical form. */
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

function formatSegment({ name, key }: ModulePathSegment, escaped: (text: string) => string): string {
  if (key === undefined) return percentEncode(name);
  return typeof key === "number" ? `${percentEncode(name)},${key}` : `${percentEncode(name)}@${escaped(key)}`;
}

/**
 * Parses a URN segment that consists of a name and an optional key.
 *
 * @throws URIError if the segment is malformed or its percent-encoded bytes are not valid UTF-8
 */
function parseSegment(text: string): ModulePathSegment {
  const parts = /^(?<name>[^@,]+)(?:@(?<each>.*)|,(?<count>\d+))?$/s.exec(text)?.groups;
  if (parts?.name === undefined) throw new URIError("the URN segment has no name");
  return { name: decodeURIComponent(parts.name), key: parseKey(parts) };
}

function parseKey({ each, count }: Readonly<Record<string, string | undefined>>): InstanceKey {
  if (each !== undefined) return decodeURIComponent(each);
  return count === undefined ? undefined : Number(count);
}

/**
 * A function that returns the URN for an instance address. It returns undefined for other strings, such as a deposed
 * object (`… (deposed 1a2b3c4d)`).
 */
export type UrnResolver = (address: string) => string | undefined;

/** Creates a function that converts resource addresses in the given workspace to URNs. */
export const createUrnResolver =
  (workspace: string = defaultWorkspace): UrnResolver =>
  (address) => {
    const parsed = parseAddress(address);
    return parsed && formatUrn({ namespace: workspace, address: parsed });
  };
