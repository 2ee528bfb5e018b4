/**
 * @module Formats the common fields of each `-json` output line, such as `@level` and `@timestamp`, and the `resource`
 * object. The format follows OpenTofu's machine-readable UI.
 */
import type { EventSubject } from "../../engine/index.ts";
import { objectJson, plainJson } from "../../engine/json/index.ts";
import { formatAddress, formatModulePath, parseAddress, withoutDeposedKey } from "../../values/address.ts";
import type { UrnResolver } from "../../values/urn.ts";

type JsonLogLevel = "info" | "warn" | "error";

/**
 * A function that formats one JSON line, including the newline. `rest` maps additional field names to serialized JSON
 * values.
 */
export type JsonLineFormatter = (
  level: JsonLogLevel,
  message: string,
  type: string,
  rest: Readonly<Record<string, string>>,
) => string;

/** Creates a line formatter that reads its timestamps from `now`. */
export const createLineFormatter =
  (now: () => Date): JsonLineFormatter =>
  (level, message, type, rest) =>
    `${objectJson({
      "@level": plainJson(level),
      "@message": plainJson(message),
      "@module": plainJson("conn3x.ui"),
      "@timestamp": plainJson(now().toISOString()),
      ...rest,
      type: plainJson(type),
    })}\n`;

/** Returns the `resource` object that identifies an instance in a JSON line. */
export function getResourceFields({ address, host, circuit, member }: EventSubject, urnOf: UrnResolver) {
  // The address of a deposed object ends with its deposed key, which must be removed before parsing.
  const parsed = parseAddress(withoutDeposedKey(address));
  const resource = parsed === undefined ? address : formatAddress({ ...parsed, modules: [] });
  return {
    addr: address,
    module: parsed === undefined ? "" : formatModulePath(parsed),
    resource,
    implied_provider: "conn3x",
    resource_type: parsed?.type ?? "",
    resource_name: parsed?.name ?? "",
    resource_key: parsed?.key ?? null,
    ...(host === undefined ? {} : { host, circuit, step: member }),
    urn: urnOf(address),
  };
}
