/** @module Parses and formats IP addresses and networks (RFC 4291, RFC 5952). */
import { isIP, SocketAddress } from "node:net";

const loadIpaddr = (): typeof import("ipaddr.js") => require("ipaddr.js");

/** An IPv4 or IPv6 address as an integer of 32 or 128 bits. */
export interface IpAddress {
  readonly bits: 32 | 128;
  readonly value: bigint;
}

/** An IP network. Its value is the first address, and its prefix is a length in bits. */
export interface IpNetwork extends IpAddress {
  readonly prefix: number;
}

/** Parses an IP address as strictly as inet_pton(3), or returns undefined if it is invalid. */
export function parseIpAddress(text: string): IpAddress | undefined {
  // The library also accepts zones, octal numbers and shortened IPv4 addresses.
  if (isIP(text) === 0 || text.includes("%")) return undefined;
  // It would read ::1.2.3.4 as ::ffff:1.2.3.4.
  const bytes = loadIpaddr()
    .parse(text.replace(/^::(?=\d+\.)/, "0::"))
    .toByteArray();
  return { bits: bytes.length === 4 ? 32 : 128, value: BigInt(`0x${Buffer.from(bytes).toString("hex")}`) };
}

/**
 * Parses an address with an optional prefix length, or returns undefined if it is invalid. As in OpenTofu, leading zeros
 * in an IPv4 address are ignored, so `010.0.0.1` is 10.0.0.1.
 */
export function parseIpNetwork(text: string): (IpNetwork & { readonly hasHostPart: boolean }) | undefined {
  const [, host = "", length] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const address = parseIpAddress(host.includes(":") ? host : host.replace(/\b0+(?=\d)/g, ""));
  const prefix = Number(length ?? address?.bits);
  if (address === undefined || prefix > address.bits) return undefined;
  const network = toIpNetwork(address, prefix);
  return { ...network, hasHostPart: network.value !== address.value };
}

/** Returns the network with the given prefix length that contains an address. */
export function toIpNetwork({ bits, value }: IpAddress, prefix: number): IpNetwork {
  const hostBits = BigInt(bits - prefix);
  return { bits, value: (value >> hostBits) << hostBits, prefix };
}

export const containsIpNetwork = (outer: IpNetwork, inner: IpNetwork): boolean =>
  outer.bits === inner.bits &&
  outer.prefix <= inner.prefix &&
  toIpNetwork(inner, outer.prefix).value === outer.value;

/** Returns all hexadecimal digits of an address, including leading zeros. */
export const toHexDigits = ({ bits, value }: IpAddress): string => value.toString(16).padStart(bits / 4, "0");

/** Formats an IP address in canonical form. An IPv6 address never has dots. */
export function formatIpAddress(address: IpAddress): string {
  const parsed = loadIpaddr().fromByteArray([...Buffer.from(toHexDigits(address), "hex")]);
  return "toRFC5952String" in parsed ? parsed.toRFC5952String() : parsed.toString();
}

/** Returns a valid IPv6 address as inet_ntop(3) prints it, without its zone: `FD00:0::2%eth0` becomes `fd00::2`. */
export const canonicalIPv6 = (address: string): string =>
  new SocketAddress({ address: address.split("%")[0]!, family: "ipv6" }).address;
