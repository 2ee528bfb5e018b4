/**
 * @module Reduces the hosts that a call of `jinja_value` receives to the values that it reads. The result of a function is
 * sensitive if any part of an argument is, so one vaulted variable would otherwise hide diffs and make `for_each` invalid.
 */
import { hiddenVariables, loginVariables } from "../../host/inventory/ansible-context/variable-names.ts";
import { isPlainObject } from "../../values/plain-data.ts";
import { type Expr, list, literal, object, reference } from "../expression/expr.ts";
import type { Frame } from "../frame.ts";

const { keyOrder, groupOrder, emptyGroups, jinjaValues, unevaluatedNames } = hiddenVariables;

/** Matches `hostvars[HOST].NAME`, `hostvars[HOST]['NAME']`, and the arguments `hostvars, 'NAME'` of `extract`. */
const hostVariableUse =
  /\bhostvars(?:\[(?:[^[\]]|\[[^[\]]*\])*\](?:\.(\w+)\b(?!\()|\[\s*["'](\w+)["']\s*\])|\s*,\s*\[?\s*["'](\w+)["'])/g;

/** Returns the variables that a text reads from `hostvars`, or undefined if it may read others too. */
function listHostVariables(text: string): readonly string[] | undefined {
  const names = [...text.matchAll(hostVariableUse)].map((match) => (match[1] ?? match[2] ?? match[3])!);
  return names.length === text.match(/\bhostvars\b/g)?.length ? [...new Set(names)] : undefined;
}

const selectEntries = (map: string, keys: string): Expr =>
  reference(`{ for key, value in ${map} : key => value if contains(${keys}, key) }`, "map");

/** Builds the attributes of a host for its variables. `var_names` makes it an error to read an omitted variable. */
const selectVariables = (host: string, names: string) => ({
  vars: selectEntries(`${host}.vars`, names),
  var_names: reference(`keys(${host}.vars)`),
});

/**
 * Returns the option `hosts`.
 *
 * @param text the Jinja that reads `hostvars`, or undefined if only `groups` is read
 */
export function selectOtherHosts({ run, body }: Frame, hosts: Expr, text: string | undefined): Expr {
  const names = text === undefined ? [] : listHostVariables(text);
  if (!run.inventory?.hasSecrets || names === undefined) return hosts;
  // An unevaluated variable needs further variables of its host.
  for (const { vars } of run.inventory.hosts.values()) {
    const unevaluated = vars[unevaluatedNames];
    if (isPlainObject(unevaluated) && names.some((name) => Object.hasOwn(unevaluated, name))) return hosts;
  }
  const hidden = [groupOrder, emptyGroups, ...(names.length > 0 ? [keyOrder, jinjaValues] : [])];
  const variables = selectVariables("other", list([...names, ...hidden]).source);
  const login = names.flatMap((name) => loginVariables.get(name) ?? []);
  const attributes = selectEntries("other", list(["name", "groups", "facts", ...login]).source);
  const host =
    names.length === 0
      ? object({ groups: reference("other.groups"), vars: variables.vars }).source
      : `merge(${attributes.source}, ${object(variables).source})`;
  return body.unit.defineLocal(
    names.length === 0 ? "hosts_for_groups" : "hosts_for_hostvars",
    reference(`{ for name, other in ${hosts.source} : name => ${host} }`, "map"),
    [" Only the values that Jinja reads. An encrypted variable would make its whole result sensitive."],
  );
}

/** Returns the option `host` for evaluating the inventory variable `name`. */
export function selectOwnHost({ run }: Frame, name: string): Expr {
  const needed = `try(host.vars.${unevaluatedNames}[${literal(name).source}], [])`;
  return object({
    name: reference("host.name"),
    ...(run.inventory?.hasSecrets
      ? selectVariables("host", `concat(${list([name, keyOrder, jinjaValues]).source}, ${needed})`)
      : { vars: reference("host.vars") }),
  });
}
