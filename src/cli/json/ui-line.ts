/**
 * @module One line of OpenTofu's machine-readable UI: the frame that all have, and how an instance is named in it.
 */
import type { EventSubject } from "../../engine/index.ts";
import { objectJson, plainJson } from "../../engine/json/index.ts";
import { formatAddress, formatModulePath, parseAddress, withoutDeposedKey } from "../../values/address.ts";
import type { UrnResolver } from "../../values/urn.ts";

type Level = "info" | "warn" | "error";

/** @param rest texts of JSON by name @returns the line with its end */
export type LineFormatter = (
  level: Level,
  message: string,
  type: string,
  rest: Readonly<Record<string, string>>,
) => string;

export const createLineFormatter =
  (now: () => Date): LineFormatter =>
  (level, message, type, rest) =>
    `${objectJson({
      "@level": plainJson(level),
      "@message": plainJson(message),
      "@module": plainJson("conn3x.ui"),
      "@timestamp": plainJson(now().toISOString()),
      ...rest,
      type: plainJson(type),
    })}\n`;

export function getResourceFields({ address, host, circuit, member }: EventSubject, urnOf: UrnResolver) {
  // Behind the address of what is only kept aside stands which one it is.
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
