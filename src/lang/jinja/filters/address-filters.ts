/** @module The filters for IP addresses from the collection `ansible.utils`. */
import {
  canonicalIPv6,
  formatIpAddress,
  type IpAddress,
  parseIpAddress,
  toHexDigits,
  toIpNetwork,
} from "../../../platform/network/ip-address.ts";
import { spend } from "../python/budget.ts";
import { type BuiltinTable, defineBuiltin, findBuiltin } from "../python/define-builtin.ts";
import { failUnsupported } from "../python/marker.ts";
import { asString, failType, isList, isTruthy, iterate, type Value } from "../python/value.ts";

type Version = 4 | 6;

/** An address together with the network that contains it. */
interface Address {
  readonly version: Version;
  readonly bits: IpAddress["bits"];
  readonly ip: bigint;
  readonly prefix: bigint;
  /** Whether the input had a prefix length or a netmask. */
  readonly hasPrefix: boolean;
  readonly first: bigint;
  readonly last: bigint;
  readonly size: bigint;
}

/** Formats an address as inet_ntop(3) does, which uses dots for an embedded IPv4 address. */
function formatIp({ bits }: Address, value: bigint): string {
  const text = formatIpAddress({ bits, value });
  return bits === 32 ? text : canonicalIPv6(text);
}

const formatCidr = (address: Address, ip: bigint): string => `${formatIp(address, ip)}/${address.prefix}`;

/** Parses a prefix length, a netmask or a host mask. */
function parsePrefix(bits: number, text: string): bigint | undefined {
  if (/^\d+$/.test(text)) return Number(text) <= bits ? BigInt(text) : undefined;
  const mask = parseIpAddress(text);
  if (mask?.bits !== bits) return undefined;
  const [, ones, zeros] = /^(?:(1*)0*|(0*)1*)$/.exec(mask.value.toString(2).padStart(bits, "0")) ?? [];
  const network = ones ?? zeros;
  return network === undefined ? undefined : BigInt(network.length);
}

/** Returns undefined for a value that is not an address or a network. */
function parseAddress(value: Value): Address | undefined {
  if (!isTruthy(value) || (typeof value !== "string" && typeof value !== "bigint")) return undefined;
  const text = String(value);
  spend(100);
  // Ansible reads these with Python's int(), which also accepts signs, spaces and underscores.
  if (/^[\s\d_+-]+(\/[\s\d_+-]+)?$/.test(text) && !/^-\d+$/.test(text))
    failUnsupported("An IP address in the form of an integer");
  const [host = "", suffix, ...rest] = text.split("/");
  const address = parseIpAddress(host);
  if (address === undefined || rest.length > 0) return undefined;
  const { bits, value: ip } = address;
  if (/[\s_+-]/.test(suffix ?? "")) failUnsupported("A prefix length with spaces or a sign");
  const prefix = suffix === undefined ? BigInt(bits) : parsePrefix(bits, suffix);
  if (prefix === undefined) return undefined;
  const size = 1n << (BigInt(bits) - prefix);
  const first = toIpNetwork(address, Number(prefix)).value;
  const version = bits === 32 ? 4 : 6;
  return { version, bits, ip, prefix, hasPrefix: suffix !== undefined, first, last: first + size - 1n, size };
}

/** Checks whether an address can belong to a host. Both addresses of a point-to-point network can (RFC 3021, RFC 6164). */
const isHost = ({ ip, first, size }: Address): boolean => ip !== first || size <= 2n;

const formatAsGiven = (a: Address): string => (a.hasPrefix ? formatCidr(a, a.ip) : formatIp(a, a.ip));

const formatWithHost = (a: Address): Value =>
  a.size > 2n && (a.ip === a.first || a.ip === a.last) ? false : formatCidr(a, a.ip);

const queries: Readonly<Record<string, (address: Address, value: Value) => Value>> = {
  "": formatAsGiven,
  address: (a) => (isHost(a) || a.version === 6 ? formatIp(a, a.ip) : null),
  "address/prefix": formatWithHost,
  bool: () => true,
  broadcast: (a) => (a.size > 2n ? formatIp(a, a.last) : null),
  cidr: (a) => formatCidr(a, a.ip),
  host: (a) => (isHost(a) ? formatCidr(a, a.ip) : null),
  "host/prefix": formatWithHost,
  hostmask: (a) => formatIp(a, a.size - 1n),
  net: (a) => (a.size > 1n && a.ip === a.first ? formatCidr(a, a.ip) : null),
  netmask: (a) => formatIp(a, (1n << BigInt(a.bits)) - a.size),
  network: (a) => formatIp(a, a.first),
  "network/prefix": (a) => formatCidr(a, a.first),
  prefix: (a) => a.prefix,
  revdns: (a) =>
    a.version === 4
      ? `${formatIp(a, a.ip).split(".").reverse().join(".")}.in-addr.arpa.`
      : `${[...toHexDigits({ bits: a.bits, value: a.ip })].reverse().join(".")}.ip6.arpa.`,
  size: (a) => a.size,
  subnet: (a) => formatCidr(a, a.first),
  version: (a) => BigInt(a.version),
  wrap: (a, value) => (a.version === 4 ? value : formatAsGiven(a).replace(/^[^/]+/, "[$&]")),
};

/** Returns the function for a named query, an index, or a network that the address must be part of. */
function findQuery(query: string): (address: Address, value: Value) => Value {
  const named = findBuiltin(queries, query);
  if (named) return named;
  if (/^-?\d{1,40}$/.test(query))
    return (a) => {
      if (a.size === 1n) return formatAsGiven(a);
      const ip = BigInt(query) + (BigInt(query) < 0n ? a.last + 1n : a.first);
      return ip >= a.first && ip <= a.last && formatCidr(a, ip);
    };
  const outer =
    parseAddress(query) ??
    failUnsupported(
      "This query for an IP address",
      `Use an index, a network, or one of: ${Object.keys(queries).slice(1).join(", ")}.`,
    );
  return (a, value) =>
    a.version === outer.version && a.first >= outer.first && a.last <= outer.last ? value : null;
}

function checkSubject(value: Value): void {
  if (!isList(value) && !["string", "bigint", "boolean"].includes(typeof value))
    failType("a string or a list", value);
}

const defineQueryFilter = (version?: Version) =>
  defineBuiltin("value query?", (subject, query = "") => {
    checkSubject(subject);
    const answer = findQuery(typeof query === "bigint" ? String(query) : asString(query));
    const apply = (value: Value): Value => {
      if (Array.isArray(value)) return iterate(value).map(apply).filter(isTruthy);
      const address = parseAddress(value);
      return (
        address !== undefined && address.version === (version ?? address.version) && answer(address, value)
      );
    };
    return apply(subject);
  });

function wrapAddress(value: Value): Value {
  if (Array.isArray(value)) failUnsupported("A nested list of IP addresses");
  const address = parseAddress(value);
  return address ? queries.wrap!(address, value) : value;
}

export const addressFilters: BuiltinTable = {
  ipaddr: defineQueryFilter(),
  ipv4: defineQueryFilter(4),
  ipv6: defineQueryFilter(6),
  ipwrap: defineBuiltin("value", (value) => {
    if (typeof value === "bigint") failType("a string or a list", value);
    checkSubject(value);
    if (isList(value)) return iterate(value).map(wrapAddress);
    // Only a single value is normalized, so that a netmask becomes a prefix length.
    const address = parseAddress(value);
    return address ? wrapAddress(formatAsGiven(address)) : value;
  }),
};
