/** @module Helpers that the built-in rules use to inspect resource instances. */
import { type FirewallRule, kinds, ruleFromSettings } from "../../resources/index.ts";
import { asObject } from "../../values/json/json-tree.ts";
import { getGeneratedSetting } from "../../values/schema/attribute-flags.ts";
import type { JsonObject, ResourceChange, Snapshot } from "../analyzer.ts";
import { asPlainString } from "../input/redact.ts";

/**
 * Returns the resource type without its `conn3x_` prefix, such as `file` for `conn3x_file`. Returns an empty string for
 * resources from other providers.
 */
export const getKindName = ({ type }: ResourceChange): string =>
  type.startsWith("conn3x_") ? type.slice("conn3x_".length) : "";

/**
 * Checks whether a Conn3x resource should exist on its host: it is enabled, and its `state` is neither `absent` nor
 * `purged`. Pass `names`, such as `"file"`, to accept only those resource types.
 */
export const isPresentResource = (resource: ResourceChange, ...names: readonly string[]): boolean =>
  resource.conn3x.active &&
  (names.length === 0 ? getKindName(resource) !== "" : names.includes(getKindName(resource))) &&
  resource.change.after?.state !== "absent" &&
  resource.change.after?.state !== "purged";

/** Checks whether the configuration assigns a value to a setting. The value may be unknown. */
export const isSet = ({ change, conn3x: { written } }: ResourceChange, name: string): boolean =>
  (written === null ? name in { ...change.after, ...asObject(change.after_unknown) } : name in written) &&
  change.after?.[name] !== null;

/** Returns the configured value of a string setting, or undefined if it is unset, unknown or sensitive. */
export const getStringSetting = (resource: ResourceChange, name: string): string | undefined =>
  isSet(resource, name) ? asPlainString(resource.change.after?.[name]) : undefined;

/**
 * Returns the known parts of a string setting, with `…` in place of unknown or sensitive interpolations. A list of
 * arguments is returned as a command line.
 */
export function getKnownText(resource: ResourceChange, name: string): string {
  const value = resource.change.after?.[name];
  if (Array.isArray(value))
    return value.map((word) => (asPlainString(word) ?? "…").replace(/^.*\s.*$/s, "'$&'")).join(" ");
  return getStringSetting(resource, name) ?? resource.conn3x.written?.[name]?.template ?? "";
}

/**
 * Returns the known parts of a string setting without `#` comments. A `#` that follows a quotation mark is kept,
 * because it may be inside a string.
 */
export function getUncommentedText(resource: ResourceChange, name: string): string {
  const text = getKnownText(resource, name);
  return text.includes("#") ? text.replace(/^([^\n"'#]*)(?<!\S)#.*/gm, "$1") : text;
}

export const getLogin = ({ change }: ResourceChange): JsonObject =>
  asObject((change.after ?? change.before)?.ssh);

/**
 * Returns the inventory name of the host that a resource belongs to. For a standalone resource, which does not have a
 * host name, it returns the SSH address.
 */
export const getHostName = (resource: ResourceChange): string | undefined =>
  resource.conn3x.host ?? asPlainString(getLogin(resource).address);

/**
 * Groups resources by target machine (SSH address and port). Disabled and absent resources are omitted. Resources that
 * options such as `-target` exclude from this run are still included.
 */
export function groupByMachine({ resource_changes, conn3x }: Snapshot): Iterable<readonly ResourceChange[]> {
  const wanted = [...resource_changes, ...conn3x.left_out].filter((resource) => isPresentResource(resource));
  return Map.groupBy(wanted, (resource) => {
    const { address, port } = getLogin(resource);
    return `${asPlainString(address) ?? resource.conn3x.host}:${port ?? 22}`;
  }).values();
}

/** Checks whether the compiler fills a setting with the values of other steps, where the rules already check them. */
export const isCopiedSetting = ({ type }: ResourceChange, name: string): boolean =>
  getGeneratedSetting(kinds.get(type)?.schema.attributes[name])?.from === "other_steps";

/** The step kinds (resource types) that write or edit the file named by their `path` setting. */
export const fileKinds = [
  "file",
  "template",
  "fragments",
  "download",
  "line",
  "block",
  "replace",
  "ini",
  "json_value",
  "yaml_value",
  "toml_value",
];

/** Returns the service name of a systemd unit, such as `postgresql` for `postgresql@16-main.service`. */
export const getServiceName = (unit: string): string => unit.replace(/(?:@.*)?\.service$|@.*/, "");

/** Returns the rule of a `firewall_rule` step, or undefined if one of its settings is unknown or sensitive. */
export function readFirewallRule(step: ResourceChange): FirewallRule | undefined {
  const names = ["port", "protocol", "source", "action"].filter((name) => isSet(step, name));
  const settings = names.map((name) => [name, getStringSetting(step, name)] as const);
  return settings.every(([, value]) => value !== undefined)
    ? ruleFromSettings(Object.fromEntries(settings))
    : undefined;
}

/** Returns the names of the configured settings whose planned values are wholly or partly sensitive. */
export function listSensitiveSettings(resource: ResourceChange): readonly string[] {
  const { after, after_sensitive: mask } = resource.change;
  if (after === null) return [];
  return Object.entries(asObject(mask))
    .filter(([name, inner]) => isSet(resource, name) && holdsSensitiveValue(inner, after[name]))
    .map(([name]) => name);
}

/** Checks a value against its mask from `after_sensitive`. An unknown value is absent, and an unset one is null. */
function holdsSensitiveValue(mask: unknown, value: unknown): boolean {
  if (typeof mask !== "object" || mask === null) return mask === true && value !== null;
  const values = (value ?? {}) as Readonly<Record<string, unknown>>;
  return Object.entries(mask).some(([key, inner]) => holdsSensitiveValue(inner, values[key]));
}
