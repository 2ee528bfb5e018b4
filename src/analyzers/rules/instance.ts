/**
 * @module The questions that rules ask of an instance.
 */
import { groupBy } from "../../values/group-by.ts";
import { asObject } from "../../values/json/json-tree.ts";
import type { JsonObject, ResourceChange, Snapshot } from "../analyzer.ts";
import { textOf } from "../input/redact.ts";

/** `file` for `conn3x_file`; empty for another provider's. */
export const kindOf = ({ type }: ResourceChange): string => /^conn3x_(.*)/.exec(type)?.[1] ?? "";

/** Whether it is ours, of one of the kinds if any are given, and puts something on its host. */
export const isWanted = (resource: ResourceChange, ...kinds: readonly string[]): boolean =>
  resource.conn3x.active &&
  (kinds.length === 0 ? kindOf(resource) !== "" : kinds.includes(kindOf(resource))) &&
  !["absent", "purged"].includes(String(resource.change.after?.state));

/** Whether the configuration gives the setting a value, known or not. */
export const isSet = ({ change, conn3x: { written } }: ResourceChange, name: string): boolean =>
  (written === null ? name in { ...change.after, ...asObject(change.after_unknown) } : name in written) &&
  change.after?.[name] !== null;

/** The value of a text that the configuration sets. */
export const settingOf = (resource: ResourceChange, name: string): string | undefined =>
  isSet(resource, name) ? textOf(resource.change.after?.[name]) : undefined;

/** As much of a text as is known, with `…` for the rest. */
export const knownTextOf = (resource: ResourceChange, name: string): string =>
  settingOf(resource, name) ?? resource.conn3x.written?.[name]?.template ?? "";

/** The same without comments. Behind a quote, `#` may be part of a string. */
export const contentOf = (resource: ResourceChange, name: string): string =>
  knownTextOf(resource, name).replace(/^([^\n"'#]*)(?<!\S)#.*/gm, "$1");

export const loginOf = ({ change }: ResourceChange): JsonObject =>
  asObject((change.after ?? change.before)?.ssh);

/** Outside of circuits a host has no name but its address. */
export const hostOf = (resource: ResourceChange): string | undefined =>
  resource.conn3x.host ?? textOf(loginOf(resource).address);

/** What applies on each machine after the plan, from whatever circuit, and whether or not this run is about it. */
export function byMachine({ resource_changes, conn3x }: Snapshot): Iterable<readonly ResourceChange[]> {
  const wanted = [...resource_changes, ...conn3x.left_out].filter((resource) => isWanted(resource));
  return groupBy(wanted, (resource) => {
    const { address, port } = loginOf(resource);
    return `${textOf(address) ?? resource.conn3x.host}:${port ?? 22}`;
  }).values();
}

/** Kinds that write a whole file at `path`, or a part of it. */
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

/** `postgresql` for `postgresql@16-main.service`. */
export const serviceName = (unit: string): string => unit.replace(/(?:@.*)?\.service$|@.*/, "");
