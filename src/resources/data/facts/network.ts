/** @module Parses the network facts of a host: interfaces, addresses, default route and DNS resolver. */

import { isIP, isIPv4 } from "node:net";
import type { PartialValues } from "../../framework/index.ts";
import type { FactsSettings } from "./schema.ts";
import { omittedInterfacePattern } from "./shared/omitted-interface-pattern.ts";
import { addressOrEmpty, isAddress, isName, nameOrEmpty } from "./shared/validate-facts.ts";

/**
 * Parses the network facts from the output of `facts.sh`.
 *
 * @param getLines returns the output lines that have a given tag, without the tag
 */
export function parseNetworkFacts(
  getLines: (word: string) => readonly string[],
): PartialValues<FactsSettings> {
  const assigned = getLines("ip").flatMap(parseInterfaceAddress);
  const byInterface = Map.groupBy(assigned, ({ name }) => name);
  const addresses = [
    ...new Set([...assigned.map(({ address }) => address), ...getLines("address").filter(isAddress)]),
  ].sort();
  const interfaces = getLines("link")
    .map((line) => line.split("|"))
    .filter(([name = ""]) => isName(name) && (!omittedInterfacePattern.test(name) || byInterface.has(name)))
    .map(([name = "", mac = "", mtu, state]) => {
      const interfaceAddresses = (byInterface.get(name) ?? []).map(
        ({ address, prefix }) => `${address}/${prefix}`,
      );
      // Tunnel interfaces report the state "unknown" while they are up, so treat that state as up.
      return [
        name,
        {
          mac: /^[\da-f:]+$/.test(mac) ? mac : "",
          mtu: Number(mtu) || 0,
          up: state === "up" || state === "unknown",
          addresses: interfaceAddresses,
        },
      ];
    });
  return {
    addresses: [...addresses.filter(isIPv4), ...addresses.filter((address) => !isIPv4(address))],
    interfaces: Object.fromEntries(interfaces),
    default_route: parseDefaultRoute(getLines("route"), assigned),
    dns: parseResolverConfig(getLines("resolver"), getLines("upstream")),
  };
}

interface InterfaceAddress {
  readonly name: string;
  readonly address: string;
  readonly prefix: string;
}

/**
 * Parses a line of `ip -o addr`, such as `2: eth0 inet 10.0.0.5/24 brd …`. Temporary addresses (RFC 8981) are omitted
 * because they change daily.
 */
function parseInterfaceAddress(line: string): readonly InterfaceAddress[] {
  const [, name, address = "", prefix = ""] =
    /^\d+: (\S+) +inet6? ([^/ ]+)(?: peer [^/ ]+)?\/(\d+)/.exec(line) ?? [];
  return name === undefined || !isAddress(address) || line.includes(" temporary ")
    ? []
    : [{ name, address, prefix }];
}

/**
 * Parses the first default route, such as `default via 10.0.0.1 dev eth0 src 10.0.0.5 metric 100`. The kernel lists the
 * preferred route first.
 */
function parseDefaultRoute(routes: readonly string[], assigned: readonly InterfaceAddress[]) {
  const route = routes.find((line) => line.startsWith("default ")) ?? "";
  const after = (word: string) => new RegExp(`\\b${word} (?:inet6 )?(\\S+)`).exec(route)?.[1] ?? "";
  const [device, gateway] = [nameOrEmpty(after("dev")), addressOrEmpty(after("via"))];
  const interfaceAddresses = assigned.filter(({ name }) => name === device).map(({ address }) => address);
  const sameFamilyAddress = interfaceAddresses.find(
    (address) => address.includes(":") === gateway.includes(":"),
  );
  return {
    interface: device,
    gateway,
    address: addressOrEmpty(after("src")) || (sameFamilyAddress ?? interfaceAddresses[0] ?? ""),
  };
}

/**
 * Parses the name servers and search domains from resolv.conf(5). If the only server is the systemd-resolved stub, its
 * upstream servers are returned instead.
 */
function parseResolverConfig(lines: readonly string[], upstream: readonly string[]) {
  const values = (from: readonly string[], keyword: RegExp) =>
    from.filter((line) => keyword.test(line)).map((line) => line.split(/\s+/).slice(1));
  const servers = (from: readonly string[]) => values(from, /^nameserver\s/).map(([address = ""]) => address);
  const isStub = servers(lines).join() === "127.0.0.53" && servers(upstream).length > 0;
  return {
    servers: servers(isStub ? upstream : lines).filter((address) => isIP(address) !== 0),
    search: (values(lines, /^(?:search|domain)\s/).at(-1) ?? []).filter(isName),
  };
}
