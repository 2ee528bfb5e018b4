/** @module Reads the host objects that a template receives, and derives Ansible's groups from them. */

import { memoize } from "../../../values/memoize.ts";
import { isPlainObject, type Plain, type PlainObject } from "../../../values/plain-data.ts";
import { hiddenVariables } from "./variable-names.ts";

/** Returns an attribute of an object, or undefined if it does not exist or the value is not an object. */
export const getAttribute = (object: Plain | undefined, name: string): Plain | undefined =>
  isPlainObject(object) && Object.hasOwn(object, name) ? object[name] : undefined;

/** Returns the strings in a list. Any other value has none. */
export const listStrings = (list: Plain | undefined): readonly string[] =>
  Array.isArray(list) ? list.filter((item) => typeof item === "string") : [];

/** Returns the value that Jinja sees for a host variable, which can differ from the value in HCL. */
export function getHostVariable(host: Plain | undefined, name: string): Plain | undefined {
  const variables = getAttribute(host, "vars");
  const replacement = getAttribute(getAttribute(variables, hiddenVariables.jinjaValues), name);
  return replacement === undefined ? getAttribute(variables, name) : replacement;
}

/** Returns Ansible's `group_names`. */
export function listGroupNames(host: Plain | undefined): string[] {
  const names = [...new Set(listStrings(getAttribute(host, "groups")))].filter((name) => name !== "all");
  return names.length === 0 ? ["ungrouped"] : names.sort();
}

/** Returns Ansible's `groups` for a map of hosts. The result is cached, because every host's template needs it. */
export const indexGroups = memoize((hosts: PlainObject): ReadonlyMap<string, string[]> => {
  const groups = new Map<string, string[]>([
    ["all", []],
    ["ungrouped", []],
  ]);
  const getMembers = (group: string) => groups.getOrInsert(group, []);
  for (const name of Object.keys(hosts).sort()) {
    for (const group of ["all", ...listGroupNames(hosts[name])]) getMembers(group).push(name);
    listStrings(getHostVariable(hosts[name], hiddenVariables.emptyGroups)).forEach(getMembers);
  }
  for (const [group, members] of groups) {
    const getPosition = (name: string) =>
      Number(getAttribute(getHostVariable(hosts[name], hiddenVariables.groupOrder), group) ?? 0);
    members.sort((a, b) => getPosition(a) - getPosition(b));
  }
  return groups;
});

/** Returns Ansible's `ansible_play_hosts`. A play for one group has the order of that group. */
export const listPlayHosts = memoize((hosts: PlainObject): string[] => {
  const groups = indexGroups(hosts);
  const all = groups.get("all")!;
  return [...groups.values()].findLast((members) => members.length === all.length)!;
});
