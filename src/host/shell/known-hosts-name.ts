/** @module Converts host names to the canonical form that is used in `known_hosts` files. */
import { isIPv4, isIPv6 } from "node:net";
import { canonicalIPv6 } from "../../platform/network/ip-address.ts";

/**
 * Matches the IPv4 notations that inet_aton(3) accepts, which have one to four decimal, octal or hexadecimal numbers.
 */
const numericIPv4 = /^(?:0x[\da-f]+|\d+)(?:\.(?:0x[\da-f]+|\d+)){0,3}$/;

/**
 * Returns the name under which OpenSSH looks up and records a host key. Names are converted to lower case, and addresses are
 * written as getnameinfo(3) prints them: `FD00:0::2` becomes `fd00::2`, and `10.1` becomes `10.0.0.1`.
 *
 * Source: `resolve_addr` in OpenSSH's ssh.c.
 *
 * @param name a host name, an address or a pattern, optionally in the form `[NAME]:PORT`
 */
export function canonicalHostName(name: string): string {
  const [, host, port] = /^\[(.+)\]:(\d+)$/.exec(name) ?? [];
  return host === undefined ? canonicalAddress(name) : `[${canonicalAddress(host)}]:${port}`;
}

function canonicalAddress(name: string): string {
  const lowerCase = name.toLowerCase();
  // Return early for plain IPv4 addresses. Speed matters here, because a known_hosts file can have thousands of entries
  // and is parsed again whenever a key is added.
  if (isIPv4(lowerCase)) return lowerCase;
  // The URL parser normalises short forms in the same way as inet_aton(3), so `10.1` becomes `10.0.0.1`.
  if (numericIPv4.test(lowerCase) && URL.canParse(`http://${lowerCase}`))
    return new URL(`http://${lowerCase}`).hostname;
  // The first call of `isIPv6` compiles a large regular expression.
  if (!lowerCase.includes(":") || !isIPv6(lowerCase)) return lowerCase;
  const [address, ...zone] = lowerCase.split("%");
  return [canonicalIPv6(address!), ...zone].join("%");
}
