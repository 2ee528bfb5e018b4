/** @module The filters for IP addresses from the collection `ansible.utils`. */
import ipaddr from "ipaddr.js";
import { spend } from "../python/budget.ts";
import { type BuiltinTable, defineBuiltin, findBuiltin } from "../python/define-builtin.ts";
import { failUnsupported } from "../python/marker.ts";
import { asString, failType, isList, isTruthy, iterate, type Value } from "../python/value.ts";

type Version = 4 | 6;

/** An address together with the network that contains it. */
interface Address {
  readonly version: Version;
  readonly ip: bigint;
  readonly prefix: bigint;
  /** Whether the input had a prefix length or a netmask. */
  readonly hasPrefix: boolean;
  readonly first: bigint;
  readonly last: bigint;
  readonly size: bigint;
}

const widths = { 4: 32n, 6: 128n } as const;

const toInteger = (bytes: number[]): bigint => BigInt(`0x${Buffer.from(bytes).toString("hex")}`);

const toHex = (version: Version, ip: bigint): string =>
  ip.toString(16).padStart(Number(widths[version]) / 4, "0");

/** Parses an address as strictly as inet_pton(3). The library also accepts zones, octal numbers and shortened IPv4 addresses. */
function parseIp(text: string): readonly [Version, bigint] | undefined {
  if (text.length > 45) return undefined;
  if (ipaddr.IPv4.isValidFourPartDecimal(text)) return [4, toInteger(ipaddr.parse(text).toByteArray())];
  const groups = text.replace(/(?<=:)[\d.]+$/, (tail) =>
    ipaddr.IPv4.isValidFourPartDecimal(tail) ? toHex(...parseIp(tail)!).replace(/^.{4}/, "$&:") : tail,
  );
  const isValid =
    !/[^\da-f:]|[^:]{5}|:::/i.test(groups) &&
    groups.split(":").filter(Boolean).length < (groups.includes("::") ? 8 : 9) &&
    ipaddr.IPv6.isValid(groups);
  return isValid ? [6, toInteger(ipaddr.parse(groups).toByteArray())] : undefined;
}

/** Formats an address as inet_ntop(3) does, which uses dots for an embedded IPv4 address. */
function formatIp({ version }: Pick<Address, "version">, ip: bigint): string {
  const high = ip >> 32n;
  if (version === 6 && (high === 0xffffn || (high === 0n && ip > 0xffffn)))
    return `::${high ? "ffff:" : ""}${formatIp({ version: 4 }, ip & 0xffffffffn)}`;
  const parsed = ipaddr.fromByteArray([...Buffer.from(toHex(version, ip), "hex")]);
  return parsed instanceof ipaddr.IPv6 ? parsed.toRFC5952String() : parsed.toString();
}

const formatCidr = (address: Address, ip: bigint): string => `${formatIp(address, ip)}/${address.prefix}`;

/** Parses a prefix length, a netmask or a host mask. */
function parsePrefix(version: Version, text: string): bigint | undefined {
  if (/^\d+$/.test(text)) return BigInt(text) <= widths[version] ? BigInt(text) : undefined;
  const [maskVersion, mask = 0n] = parseIp(text) ?? [];
  if (maskVersion !== version) return undefined;
  const bits = mask.toString(2).padStart(Number(widths[version]), "0");
  const [, ones, zeros] = /^(?:(1*)0*|(0*)1*)$/.exec(bits) ?? [];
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
  const [version, ip = 0n] = parseIp(host) ?? [];
  if (version === undefined || rest.length > 0) return undefined;
  if (/[\s_+-]/.test(suffix ?? "")) failUnsupported("A prefix length with spaces or a sign");
  const prefix = suffix === undefined ? widths[version] : parsePrefix(version, suffix);
  if (prefix === undefined) return undefined;
  const size = 1n << (widths[version] - prefix);
  const first = ip - (ip % size);
  return { version, ip, prefix, hasPrefix: suffix !== undefined, first, last: first + size - 1n, size };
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
  netmask: (a) => formatIp(a, (1n << widths[a.version]) - a.size),
  network: (a) => formatIp(a, a.first),
  "network/prefix": (a) => formatCidr(a, a.first),
  prefix: (a) => a.prefix,
  revdns: (a) =>
    a.version === 4
      ? `${formatIp(a, a.ip).split(".").reverse().join(".")}.in-addr.arpa.`
      : `${[...toHex(6, a.ip)].reverse().join(".")}.ip6.arpa.`,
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
