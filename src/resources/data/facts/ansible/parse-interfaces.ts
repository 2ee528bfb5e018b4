/** @module Derives Ansible's network facts, such as `default_ipv4` and `eth0`. */

import { omittedInterfacePattern } from "../shared/omitted-interface-pattern.ts";
import { isAddress, isName } from "../shared/validate-facts.ts";
import { type FactLines, type FactValues, type OptionalFacts, omitMissing } from "./fact-lines.ts";

/** An address of an interface, as `ip -o addr` prints it. */
interface AssignedAddress {
  readonly device: string;
  readonly address: string;
  readonly isIPv4: boolean;
  /** The attributes that Ansible reports for the address. */
  readonly attributes: FactValues;
  /** The label of an IPv4 address, such as `eth0:1`. Ansible treats a label as another interface. */
  readonly label: string | undefined;
}

/** Returns the network facts. Like Ansible, it returns none if ip(8) is not installed. */
export function parseInterfaces(getLines: FactLines): OptionalFacts {
  const names = getLines("interface").map((path) => path.replace("/sys/class/net/", ""));
  if (names.length === 0 || !names.every(isName)) return {};
  const byDevice = Map.groupBy(getLines("assigned").flatMap(parseAddress), ({ device }) => device);
  const links = new Map(getLines("link").map((line) => [line.split("|")[0], line.split("|")]));
  const describe = (device: string) => {
    const [, mac = "", mtu, state] = links.get(device) ?? [];
    const hasMac = /^[\da-f:]+$/.test(mac) && mac !== "00:00:00:00:00:00";
    return { device, macaddress: hasMac ? mac : undefined, mtu: Number(mtu) || 0, active: state !== "down" };
  };
  const getAddresses = (device: string) => byDevice.get(device) ?? [];
  const all = names.flatMap(getAddresses);
  // These change whenever a container starts, which would invalidate saved plans.
  const isShortLived = (name: string) =>
    name !== "lo" && omittedInterfacePattern.test(name) && !getAddresses(name).some(({ isIPv4 }) => isIPv4);
  const hasShortLived = names.some(isShortLived);
  const hasLabels = all.some(({ device, label = device }) => label !== device);
  const describeRoute = (tag: string): FactValues => {
    const [route = ""] = getLines(tag);
    const after = (word: string) => new RegExp(` ${word} (\\S+)`).exec(route)?.[1];
    const [device = "", gateway = "", address = ""] = ["dev", "via", "src"].map(after);
    if (!isName(device)) return {};
    const own = all.find((one) => one.address === address);
    return omitMissing({
      interface: device,
      gateway: isAddress(gateway) ? gateway : undefined,
      address: isAddress(address) ? address : undefined,
      ...(own && {
        ...own.attributes,
        alias: own.label,
        mtu: describe(own.device).mtu,
        macaddress: describe(own.device).macaddress,
      }),
    });
  };
  const listAddresses = (matches: (one: AssignedAddress) => boolean) =>
    all.filter(matches).map(({ address }) => address);
  return {
    network_interfaces: hasLabels
      ? undefined
      : Object.fromEntries(
          names
            .filter((name) => !isShortLived(name))
            .map((name) => [
              name.replaceAll("-", "_"),
              omitMissing({ ...describe(name), ...groupAddresses(getAddresses(name)) }),
            ]),
        ),
    interfaces: hasShortLived || hasLabels ? undefined : names,
    default_ipv4: describeRoute("route4"),
    default_ipv6: describeRoute("route6"),
    all_ipv4_addresses: listAddresses(({ isIPv4, address }) => isIPv4 && !address.startsWith("127.")),
    all_ipv6_addresses: hasShortLived
      ? undefined
      : listAddresses(({ isIPv4, address }) => !isIPv4 && address !== "::1"),
  };
}

function groupAddresses(addresses: readonly AssignedAddress[]): OptionalFacts {
  const select = (isIPv4: boolean) =>
    addresses.filter((one) => one.isIPv4 === isIPv4).map(({ attributes }) => attributes);
  const [[ipv4, ...secondaries], ipv6] = [select(true), select(false)];
  return {
    ipv4,
    ipv4_secondaries: secondaries.length > 0 ? secondaries : undefined,
    ipv6: ipv6.length > 0 ? ipv6 : undefined,
  };
}

/** Parses a line such as `2: eth0 inet 10.0.0.5/24 brd 10.0.0.255 scope global eth0\ valid_lft …`. */
function parseAddress(line: string): readonly AssignedAddress[] {
  const words = line.split("\\", 1)[0]!.trim().split(/\s+/);
  const [, device = "", family, local = "", next, operand = ""] = words;
  const [address = "", length] = local.split("/");
  const isIPv4 = family === "inet";
  const prefix = length ?? (isIPv4 ? "32" : (operand.split("/")[1] ?? ""));
  const [scope = "", label = ""] = [words[words.indexOf("scope") + 1], words.at(-1)];
  if (!isAddress(address) || !/^\d{1,3}$/.test(prefix) || !isName(scope) || !label.split(":").every(isName))
    return [];
  const broadcast = next === "brd" && isAddress(operand) ? operand : "";
  const attributes = isIPv4
    ? { address, broadcast, ...describeSubnet(address, Number(prefix)), prefix }
    : { address, prefix, scope };
  return [{ device, address, isIPv4, attributes, label: isIPv4 ? label : undefined }];
}

function describeSubnet(address: string, prefix: number): FactValues {
  const mask = [0, 8, 16, 24].map((start) => 256 - 2 ** (8 - Math.min(8, Math.max(0, prefix - start))));
  const network = address.split(".").map((byte, index) => Number(byte) & mask[index]!);
  return { netmask: mask.join("."), network: network.join(".") };
}
