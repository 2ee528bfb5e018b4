/**
 * @module Formats the results of checks and conditions in plans and states as `tofu show -json` does.
 * Source: https://opentofu.org/docs/internals/json-format/#checks-representation
 */

import { formatModulePath, parseAddress } from "../../values/address.ts";
import type { AggregateCheckResult, CheckResult } from "../state/check-results.ts";

/** Converts check results to JSON-serializable data. Returns undefined if the list is empty or missing. */
export function checksData(
  checks: readonly AggregateCheckResult[] | undefined,
): readonly object[] | undefined {
  if (checks === undefined || checks.length === 0) return undefined;
  return checks.map((check) => ({
    address: { kind: check.kind, ...checkAddressData(check) },
    status: check.status,
    ...(check.instances.length === 0 ? {} : { instances: check.instances.map(instanceData) }),
  }));
}

const instanceData = (one: CheckResult): object => ({
  address: instanceAddressData(one),
  status: one.status,
  ...(one.messages.length === 0 ? {} : { problems: one.messages.map((message) => ({ message })) }),
});

/**
 * Returns the JSON `address` fields for a resource, output, variable or `check` block. Splitting at the last dot is
 * safe because names cannot contain dots.
 */
function checkAddressData({ kind, address }: Pick<AggregateCheckResult, "kind" | "address">): object {
  const resource = kind === "resource" ? parseAddress(address) : undefined;
  if (resource !== undefined)
    return {
      ...moduleField(formatModulePath(resource)),
      mode: "managed",
      type: resource.type,
      name: resource.name,
      to_display: address,
    };
  const name = address.slice(address.lastIndexOf(".") + 1);
  return { ...moduleField(getModulePrefix(address)), name, to_display: address };
}

function instanceAddressData({ kind, address }: CheckResult): object {
  const resource = kind === "resource" ? parseAddress(address) : undefined;
  if (resource === undefined) return { ...moduleField(getModulePrefix(address)), to_display: address };
  return {
    ...moduleField(formatModulePath(resource)),
    ...(resource.key === undefined ? {} : { instance_key: resource.key }),
    to_display: address,
  };
}

const moduleField = (module: string) => (module === "" ? {} : { module });

/** Returns the module prefix of an address such as `module.a["x"].check.b`. */
const getModulePrefix = (address: string): string =>
  address.startsWith("module.")
    ? address.slice(0, address.lastIndexOf(".", address.lastIndexOf(".") - 1))
    : "";
