/** @module Translates the `hosts` of a play. Source: "Patterns: targeting hosts and groups" in Ansible's documentation. */
import { escapeRegExp } from "../../lang/regexp/escape-regexp.ts";
import { call, type Expr, hcl, literal, literalValue, object, reference } from "../expression/expr.ts";
import { and, equals, not, or } from "../expression/logic.ts";
import { abandon } from "../migration-error.ts";
import type { InventorySummary } from "../project/inventory-summary.ts";
import { isLocalhost, localHost } from "../steps/step-keywords.ts";

const splitTerms = (pattern: string): readonly string[] =>
  pattern.match(/(?:\{\{.*?\}\}|\[[^\]]*\]|[^:,\s])+/g) ?? [];

const toRegExp = (term: string): string =>
  term.startsWith("~")
    ? `^(?:${term.slice(1)})`
    : `^${escapeRegExp(term).replaceAll("\\*", ".*").replaceAll("\\?", ".")}$`;

const isWildcard = (term: string): boolean => /^~|[*?]/.test(term);

/** Combines the terms of a pattern: the union of the plain ones, restricted by those that start with `&` or `!`. */
function combineTerms(pattern: string, test: (term: string, sign: string) => Expr): Expr {
  const terms = splitTerms(pattern).map((term) => {
    const sign = /^[&!]?/.exec(term)![0];
    return {
      sign,
      matches: /^[&!]?(all|\*)$/.test(term) ? literal(true) : test(term.slice(sign.length), sign),
    };
  });
  const included = terms.filter(({ sign }) => sign === "").map(({ matches }) => matches);
  return and(
    included.length > 0 ? or(...included) : undefined,
    ...terms
      .filter(({ sign }) => sign !== "")
      .map(({ sign, matches }) => (sign === "!" ? not(matches) : matches)),
  );
}

/** Returns the hosts of the inventory that a pattern may select. */
export const listMatchingHosts = (
  pattern: string,
  inventory: InventorySummary | undefined,
): readonly string[] =>
  [...(inventory?.hosts ?? [])].flatMap(([name, { groups }]) => {
    const test = (term: string, sign: string) =>
      literal(
        /\{\{|^~|\[/.test(term)
          ? sign !== "!"
          : [name, ...groups].some((one) => new RegExp(toRegExp(term)).test(one)),
      );
    return literalValue(combineTerms(pattern, test)) ? [name] : [];
  });

/** @param convert translates a term that contains Jinja */
export function buildHosts(
  pattern: string,
  inventory: InventorySummary | undefined,
  convert: (text: string) => Expr,
): Expr {
  if (isLocalhost(pattern) && !inventory?.hosts.has(pattern)) return object({ localhost: localHost });
  return filterHosts(
    reference(inventory ? "local.inventory" : "var.hosts", "map"),
    matchHosts(pattern, inventory, convert),
  );
}

/** Returns the hosts of a map that meet a condition of {@link matchHosts}. */
export const filterHosts = (all: Expr, condition: Expr): Expr =>
  literalValue(condition) === true
    ? all
    : hcl("map")`{ for name, host in ${all} : name => host if ${condition} }`;

/** Returns the condition under which a pattern selects the `host` with a `name`. */
export function matchHosts(
  pattern: string,
  inventory: InventorySummary | undefined,
  convert: (text: string) => Expr,
): Expr {
  const [name, groups] = [reference("name", "string"), reference("host.groups", "list")];
  const [, group, position] = /^([\w.-]+)\[(\d+)\]$/.exec(pattern) ?? [];
  if (group !== undefined) {
    const names = [...(inventory?.hosts ?? [])].filter(
      ([, host]) => group === "all" || host.groups.includes(group),
    );
    if (names.length !== 1 || position !== "0")
      abandon("The pattern selects a host by its position in the inventory. Name the host instead.");
    return matchHosts(names[0]![0], inventory, convert);
  }
  return combineTerms(pattern, (term) => {
    if (!term.includes("{{") && term.includes("[") && !term.startsWith("~"))
      abandon("The pattern selects hosts by their position in the inventory. Define a group instead.");
    if (!term.includes("{{") && isWildcard(term))
      return hcl(
        "bool",
      )`anytrue([for one in concat([name], ${groups}) : can(regex(${toRegExp(term)}, one))])`;
    const value = convert(term);
    const isKnown = inventory !== undefined && literalValue(value) !== undefined;
    const isHost = inventory?.hosts.has(term) === true;
    return or(
      isKnown && isHost ? undefined : call("bool", "contains", groups, value),
      isKnown && !isHost ? undefined : equals(name, value),
    );
  });
}
