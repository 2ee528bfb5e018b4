/**
 * @module Builds the host objects that a template step passes to `jinja`. A function's result is sensitive or unknown
 * if any part of an argument is, so the objects contain only the values that the template needs.
 */

import { hiddenVariables, loginVariables } from "../../host/inventory/ansible-context/variable-names.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import type { HostNeeds } from "./find-template-needs.ts";

type Attributes = Readonly<Record<string, Expression>>;

const { keyOrder, groupOrder, emptyGroups, jinjaValues, unevaluatedNames } = hiddenVariables;

/** Checks whether a template reads any fact. */
export const needsFacts = (needs: HostNeeds | undefined): boolean =>
  needs !== undefined && needs.facts.length > 0;

/**
 * Builds the option `host`.
 *
 * @param circuitSsh returns a setting of the circuit's `ssh` block
 * @param mayBeUnevaluated whether a host variable may be an unevaluated template, which can read any fact
 */
export function buildOwnHost(
  needs: HostNeeds,
  circuitSsh: (setting: string) => Expression | undefined,
  mayBeUnevaluated: boolean,
  build: SyntaxNodeBuilder,
): Expression {
  // The parentheses give access to the login settings of the compiled host, which are in `ssh` inside a module.
  const compiled = build.parentheses(build.path("host"));
  const buildLoginSetting = (setting: string): Expression => {
    const own = [compiled, build.attributeOf(compiled, "ssh")].map((object) =>
      build.call("try", build.attributeOf(object, setting), build.nullValue()),
    );
    return build.call(
      "try",
      build.call("coalesce", ...own, circuitSsh(setting) ?? build.nullValue()),
      build.nullValue(),
    );
  };
  const { variables } = needs;
  const isUnevaluated =
    mayBeUnevaluated && variables !== "all" && variables.length > 0
      ? build.call(
          "anytrue",
          build.forTuple({
            valueName: "name",
            collection: build.tuple(variables.map(build.string)),
            value: build.call(
              "can",
              build.index(build.path("host", "vars", unevaluatedNames), build.path("name")),
            ),
          }),
        )
      : undefined;
  return build.object({
    name: build.path("host", "name"),
    groups: build.path("host", "groups"),
    ...buildLogin(needs, (setting) =>
      setting === "address" ? build.path("host", setting) : buildLoginSetting(setting),
    ),
    ...buildVariables("host", variables, [keyOrder], build),
    ...buildFacts("host", needs.facts, isUnevaluated, build),
  });
}

/**
 * Builds the option `hosts` or `play_hosts` from a map of hosts.
 *
 * @param needs undefined if the template reads only names and groups
 */
export function buildOtherHosts(
  hosts: Expression,
  needs: HostNeeds | undefined,
  build: SyntaxNodeBuilder,
): Expression {
  const [keyName, valueName] = ["conn3x_key", "conn3x_other"];
  const read = (attribute: string, otherwise: Expression) =>
    build.call("try", build.path(valueName, attribute), otherwise);
  // False stands for a setting that is not known. The hosts of a circuit have a name, and hide their login settings.
  const unset = build.conditional(
    build.call("can", build.path(valueName, "name")),
    build.keyword(false),
    build.nullValue(),
  );
  return build.forObject({
    keyName,
    valueName,
    collection: hosts,
    key: build.path(keyName),
    value: build.object({
      name: build.path(keyName),
      groups: read("groups", build.tuple([])),
      ...buildVariables(valueName, needs?.variables ?? [], [groupOrder, emptyGroups, keyOrder], build),
      ...(needs === undefined
        ? { var_names: build.nullValue() }
        : {
            ...buildLogin(needs, (setting) => read(setting, unset)),
            ...buildFacts(valueName, needs.facts, undefined, build),
          }),
    }),
  });
}

const buildLogin = ({ variables }: HostNeeds, buildSetting: (setting: string) => Expression): Attributes =>
  Object.fromEntries(
    [...loginVariables]
      .filter(([variable]) => variables === "all" || variables.includes(variable))
      .map(([, setting]) => [setting, buildSetting(setting)]),
  );

/** Builds `vars`, and `var_names`, which lets `jinja` distinguish an omitted variable from an undefined one. */
function buildVariables(
  host: string,
  names: HostNeeds["variables"],
  hidden: readonly string[],
  build: SyntaxNodeBuilder,
): Attributes {
  const name = build.path("name");
  const all = build.path(host, "vars");
  const declared = build.call("try", build.call("keys", all), build.tuple([]));
  if (names === "all") return { var_names: declared, vars: all };
  const withReferences = build.forTuple({
    valueName: "name",
    collection: build.tuple([...names, ...hidden].map(build.string)),
    value: build.tuple([
      name,
      build.call("try", build.index(build.attributeOf(all, unevaluatedNames), name), build.tuple([])),
    ]),
  });
  const vars = build.forObject({
    valueName: "name",
    collection: build.call("distinct", build.call("flatten", withReferences)),
    key: name,
    value: build.call("try", build.index(build.attributeOf(all, jinjaValues), name), build.index(all, name)),
    condition: build.call("contains", declared, name),
  });
  return { var_names: declared, vars };
}

/** @param needsAll a condition under which all facts are passed */
function buildFacts(
  host: string,
  names: HostNeeds["facts"],
  needsAll: Expression | undefined,
  build: SyntaxNodeBuilder,
): Attributes {
  if (names.length === 0 && needsAll === undefined) return {};
  const all = build.path(host, "facts", "ansible");
  const select = (wanted: readonly string[]): Expression => {
    const selected = build.forObject({
      keyName: "name",
      valueName: "fact",
      collection: all,
      key: build.path("name"),
      value: build.path("fact"),
      condition: build.call("contains", build.tuple(wanted.map(build.string)), build.path("name")),
    });
    if (needsAll === undefined) return selected;
    // A conditional would require both results to have the same type.
    const position = build.conditional(needsAll, build.number(1), build.number(0));
    return build.index(build.tuple([wanted.length === 0 ? build.object({}) : selected, all]), position);
  };
  const ansible = build.call("try", names === "all" ? all : select(names), build.nullValue());
  return { facts: build.object({ ansible }) };
}
