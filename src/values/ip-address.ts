/** @module Parses and formats IP addresses (RFC 4291, RFC 5952). */
import { isIPv4, isIPv6, SocketAddress } from "node:net";

/** An IPv4 or IPv6 address as an integer of 32 or 128 bits. */
export interface IpAddress {
  readonly bits: 32 | 128;
  readonly value: bigint;
}

/**
 * Parses an IP address, or returns undefined if it is invalid. Leading zeros in IPv4 octets are ignored, so `010.0.0.1`
 * is 10.0.0.1.
 */
export function parseIpAddress(text: string): IpAddress | undefined {
  const plain = text.replace(/(?<![0-9A-Fa-f:])0+(?=\d+\.)|(?<=\.)0+(?=\d)/g, "");
  if (isIPv4(plain)) return { bits: 32, value: joinBits(plain.split(".").map(Number), 8n) };
  if (!isIPv6(text) || text.includes("%")) return undefined;
  const dotted = /^(.*:)(\d+\.\d+\.\d+\.\d+)$/.exec(text);
  if (dotted !== null) {
    const tail = joinBits(dotted[2]!.split(".").map(Number), 8n);
    const groups = [tail >> 16n, tail & 0xffffn].map((group) => group.toString(16));
    return parseIpAddress(dotted[1]! + groups.join(":"));
  }
  const [head = "", rest] = text.split("::");
  const before = parseHexGroups(head);
  const after = parseHexGroups(rest ?? "");
  const zeros = rest === undefined ? [] : Array.from({ length: 8 - before.length - after.length }, () => 0);
  return { bits: 128, value: joinBits([...before, ...zeros, ...after], 16n) };
}

/** Returns a valid IPv6 address as inet_ntop(3) prints it, without its zone: `FD00:0::2%eth0` becomes `fd00::2`. */
export const canonicalIPv6 = (address: string): string =>
  new SocketAddress({ address: address.split("%")[0]!, family: "ipv6" }).address;

const parseHexGroups = (text: string): number[] =>
  text === "" ? [] : text.split(":").map((group) => Number.parseInt(group, 16));

function joinBits(parts: readonly number[], bits: bigint): bigint {
  return parts.reduce((value, part) => (value << bits) | BigInt(part), 0n);
}

/**
 * Formats an IP address in canonical form. For IPv6, the first of the longest runs of zero groups is shortened to `::`.
 */
export function formatIpAddress({ bits, value }: IpAddress): string {
  if (bits === 32) return [24n, 16n, 8n, 0n].map((shift) => (value >> shift) & 0xffn).join(".");
  const hex = value.toString(16).padStart(32, "0");
  const groups = hex.match(/.{4}/g)!.map((group) => Number.parseInt(group, 16).toString(16));
  const run = longestZeroRun(groups);
  if (run.length < 2) return groups.join(":");
  return `${groups.slice(0, run.start).join(":")}::${groups.slice(run.start + run.length).join(":")}`;
}

function longestZeroRun(groups: readonly string[]): { readonly start: number; readonly length: number } {
  let best = { start: 0, length: 0 };
  for (let start = 0; start < groups.length; start++) {
    let length = 0;
    while (groups[start + length] === "0") length++;
    if (length > best.length) best = { start, length };
  }
  return best;
}
