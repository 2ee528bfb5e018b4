/**
 * @module Reads and writes the `check_results` field of a state.
 *
 * Source: OpenTofu's state format version 4.
 */

import { formatResourceAddress, parseAddress, withoutModuleKeys } from "../../values/address.ts";
import { parseJson } from "../../values/json/json.ts";
import { asArray, isJsonObject } from "../../values/json/json-tree.ts";
import { compareText } from "../../values/set-order.ts";

/**
 * The result of evaluating one `check` block, or the custom conditions of one variable, output or resource instance.
 */
export interface CheckResult {
  readonly kind: (typeof checkKinds)[number];
  /**
   * The address of the checked object, such as `check.a`, `module.b["x"].var.c` or `conn3x_file.web__config["web1"]`.
   */
  readonly address: string;
  readonly status: (typeof checkStatuses)[number];
  /** The error messages of the failed conditions. */
  readonly messages: readonly string[];
}

/**
 * A `check` block, or a variable, output or resource with conditions. It refers to the declaration, not to an
 * individual instance.
 */
export type CheckableObject = Pick<CheckResult, "kind" | "address">;

/** The aggregate check result of one `check` block, variable, output or resource across all of its instances. */
export interface AggregateCheckResult extends CheckableObject, Pick<CheckResult, "status"> {
  /**
   * The result for each instance. The list is empty if the checked object has no instances or was not evaluated (status
   * `unknown`).
   */
  readonly instances: readonly CheckResult[];
}

/**
 * Groups check results by configuration address and sorts the groups.
 *
 * @param others objects to include even if they have no results
 * @param status the status for objects without results
 */
export function groupCheckResults(
  results: readonly CheckResult[],
  others: readonly CheckableObject[] = [],
  status: CheckResult["status"] = "unknown",
): readonly AggregateCheckResult[] {
  const grouped = Map.groupBy(results, configurationAddress);
  const rest = new Map(others.map((one) => [configurationAddress(one), one.kind]));
  return [...new Set([...grouped.keys(), ...rest.keys()])].sort(compareText).map((address) => {
    const instances = grouped.get(address);
    return instances === undefined
      ? { kind: rest.get(address)!, address, status, instances: [] }
      : { kind: instances[0]!.kind, address, status: combineStatuses(instances), instances };
  });
}

/** Serialises check results as JSON for the state. An empty list becomes `null`. */
export function serializeCheckResults(checks: readonly AggregateCheckResult[]): string {
  if (checks.length === 0) return "null";
  return JSON.stringify(
    checks.map(({ kind, address, status, instances }) => ({
      object_kind: kind,
      config_addr: address,
      status,
      objects: instances.length === 0 ? null : instances.map(toStoredCheckObject),
    })),
  );
}

const toStoredCheckObject = ({ address, status, messages }: CheckResult): object => ({
  object_addr: address,
  status,
  ...(messages.length === 0 ? {} : { failure_messages: messages }),
});

/** Returns the address of a checked object without module keys and resource instance keys. */
function configurationAddress({ kind, address }: CheckableObject): string {
  const parsed = kind === "resource" ? parseAddress(address) : undefined;
  return withoutModuleKeys(parsed === undefined ? address : formatResourceAddress(parsed));
}

/** Parses the `check_results` JSON of a state from any engine. Unknown object kinds are skipped. */
export function readCheckResults(text: string): readonly AggregateCheckResult[] {
  const stored = parseJson(text);
  const checks = asArray(stored).filter((item) => isJsonObject(item));
  return checks.flatMap(({ object_kind, config_addr, status, objects }) => {
    const kind = checkKinds.find((one) => one === object_kind);
    if (kind === undefined) return [];
    const instances = asArray(objects)
      .filter((item) => isJsonObject(item))
      .map((object) => ({
        kind,
        address: String(object.object_addr),
        status: parseStatus(object.status),
        messages: asArray(object.failure_messages).map(String),
      }));
    return [{ kind, address: String(config_addr), status: parseStatus(status), instances }];
  });
}

const parseStatus = (text: unknown): CheckResult["status"] =>
  checkStatuses.find((status) => status === text) ?? "unknown";

/** The kinds of configuration object that can have check results. */
export const checkKinds = ["check", "var", "output_value", "resource"] as const;

export const checkStatuses = ["pass", "fail", "error", "unknown"] as const;

/** Returns the most severe status among the results, or `pass` if the list is empty. */
export const combineStatuses = (results: readonly Pick<CheckResult, "status">[]): CheckResult["status"] =>
  (["error", "fail", "unknown"] as const).find((status) => results.some((one) => one.status === status)) ??
  "pass";
