/** @module Implements the IP network functions, such as `cidrhost` and `cidrsubnet`. */

import {
  containsIpNetwork,
  formatIpAddress,
  type IpNetwork,
  parseIpNetwork,
  toIpNetwork,
} from "../../../platform/network/ip-address.ts";
import { boolType, listOf, numberType, stringType } from "../../../values/type.ts";
import { boolValue, listValue, stringValue, type Value } from "../../../values/value.ts";
import {
  type EagerFunction,
  type FunctionError,
  functionError,
  isFunctionError,
} from "../function-definition.ts";
import { integerArgument, numberArgument, parameter, stringArgument, stringFunction } from "./arguments.ts";

function parseCidr(cidr: string): IpNetwork | FunctionError {
  const network = cidr.includes("/") ? parseIpNetwork(cidr) : undefined;
  return network
    ? unmapIpv4(network)
    : functionError(`invalid CIDR expression: invalid CIDR address: ${cidr}`);
}

/** Converts an IPv4-mapped IPv6 network to the equivalent IPv4 network. Other networks are returned unchanged. */
function unmapIpv4(network: IpNetwork): IpNetwork {
  const isMapped = network.bits === 128 && network.prefix >= 96 && network.value >> 32n === 0xffffn;
  return isMapped ? { bits: 32, value: network.value & 0xffff_ffffn, prefix: network.prefix - 96 } : network;
}

const formatNetwork = (network: IpNetwork): string => `${formatIpAddress(network)}/${network.prefix}`;

function cidrhost(cidr: string, host: bigint): string | FunctionError {
  const network = parseCidr(cidr);
  if (isFunctionError(network)) return network;
  const size = 1n << BigInt(network.bits - network.prefix);
  // A negative host number counts backwards from the end of the network.
  const offset = host < 0n ? size + host : host;
  if (offset < 0n || offset >= size) {
    return functionError(`prefix of ${network.prefix} does not accommodate a host numbered ${host}`);
  }
  return formatIpAddress({ bits: network.bits, value: network.value + offset });
}

function cidrnetmask(cidr: string): string | FunctionError {
  const network = parseCidr(cidr);
  if (isFunctionError(network)) return network;
  if (network.bits !== 32) return functionError(`IPv6 addresses cannot have a netmask: ${cidr}`);
  return formatIpAddress(toIpNetwork({ bits: 32, value: 0xffff_ffffn }, network.prefix));
}

function cidrsubnet(cidr: string, newBits: number, index: bigint): string | FunctionError {
  const network = parseCidr(cidr);
  if (isFunctionError(network)) return network;
  const prefix = network.prefix + newBits;
  if (prefix > network.bits) {
    return functionError(`insufficient address space to extend prefix of ${network.prefix} by ${newBits}`);
  }
  if (index < 0n || index >= 1n << BigInt(newBits)) {
    return functionError(`prefix extension of ${newBits} does not accommodate a subnet numbered ${index}`);
  }
  const value = network.value + (index << BigInt(network.bits - prefix));
  return formatNetwork({ bits: network.bits, value, prefix });
}

function cidrsubnets(cidr: string, sizes: readonly Value[]): Value | FunctionError {
  const network = parseCidr(cidr);
  if (isFunctionError(network)) return network;
  const end = network.value + (1n << BigInt(network.bits - network.prefix));
  const subnets: IpNetwork[] = [];
  let free = network.value;
  for (const [i, size] of sizes.entries()) {
    const newBits = integerArgument(size, i + 1);
    if (typeof newBits === "object") return newBits;
    if (newBits < 1) return functionError("must extend prefix by at least one bit", i + 1);
    if (newBits > 32) return functionError("may not extend prefix by more than 32 bits", i + 1);
    const prefix = network.prefix + newBits;
    if (prefix > network.bits) {
      return functionError(
        `would extend prefix to ${prefix} bits, which is too long for an address with ${network.bits} bits`,
        i + 1,
      );
    }
    const step = 1n << BigInt(network.bits - prefix);
    // A subnet must start at a multiple of its size, so the next free address is rounded up.
    const value = ((free + step - 1n) / step) * step;
    if (value + step > end) {
      const last = subnets.at(-1);
      const after = last === undefined ? "" : ` after ${formatNetwork(last)}`;
      return functionError(
        `not enough remaining address space for a subnet with a prefix of ${prefix} bits${after}`,
        i + 1,
      );
    }
    subnets.push({ bits: network.bits, value, prefix });
    free = value + step;
  }
  return listValue(
    stringType,
    subnets.map((subnet) => stringValue(formatNetwork(subnet))),
  );
}

function cidrcontains(containing: string, contained: string): boolean | FunctionError {
  const outer = parseCidr(containing);
  if (isFunctionError(outer)) return outer;
  const inner = contained.includes("/") ? parseCidr(contained) : parseIpNetwork(contained);
  if (inner === undefined || isFunctionError(inner))
    return functionError(`invalid IP address or prefix: ${contained}`);
  if (inner.bits !== outer.bits)
    return functionError(`address family mismatch: ${containing} vs. ${contained}`);
  return containsIpNetwork(outer, inner);
}

const prefixParameter = parameter("prefix", stringType);

export const networkFunctions: readonly EagerFunction[] = [
  stringFunction("cidrnetmask", ["prefix"], cidrnetmask),
  {
    name: "cidrhost",
    params: [prefixParameter, parameter("hostnum", numberType)],
    returnType: stringType,
    call: ([prefix, host]) => {
      if (!numberArgument(host).isInteger) return functionError("a whole number is required", 1);
      const result = cidrhost(stringArgument(prefix), numberArgument(host).toBigInt());
      return typeof result === "string" ? stringValue(result) : result;
    },
  },
  {
    name: "cidrsubnet",
    params: [prefixParameter, parameter("newbits", numberType), parameter("netnum", numberType)],
    returnType: stringType,
    call: ([prefix, bits, index]) => {
      const newBits = integerArgument(bits, 1, 0);
      if (typeof newBits === "object") return newBits;
      if (!numberArgument(index).isInteger) return functionError("a whole number is required", 2);
      const result = cidrsubnet(stringArgument(prefix), newBits, numberArgument(index).toBigInt());
      return typeof result === "string" ? stringValue(result) : result;
    },
  },
  {
    name: "cidrsubnets",
    params: [prefixParameter],
    variadic: parameter("newbits", numberType),
    returnType: listOf(stringType),
    call: ([prefix, ...sizes]) => cidrsubnets(stringArgument(prefix), sizes),
  },
  {
    name: "cidrcontains",
    params: [parameter("containing_prefix", stringType), parameter("contained_ip_or_prefix", stringType)],
    returnType: boolType,
    call: ([containing, contained]) => {
      const result = cidrcontains(stringArgument(containing), stringArgument(contained));
      return typeof result === "boolean" ? boolValue(result) : result;
    },
  },
];
