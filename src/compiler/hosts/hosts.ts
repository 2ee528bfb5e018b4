/**
 * @module Normalises the `hosts` argument to the form `{ web1 = { name, address, port, …, vars } }`.
 *
 * If the structure of the expression is known at compile time, it is rewritten directly, so that one value that is
 * unknown during the plan does not make the others unknown. Otherwise, the generated expression uses `try` to handle
 * each possible form.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import {
  hostNamePattern,
  jumpHostSettingNames,
  secretSettings,
  sharedSshSettings,
} from "../../host/login/index.ts";
import type { Expression, ForExpression, ObjectExpression } from "../../lang/hcl/syntax-tree.ts";
import { findJumpHostSecrets, findJumpHostSettings } from "../declare/bastions.ts";
import { visitExpression } from "../lower/rewrite-expression.ts";
import { buildAt, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import {
  checkHostNames,
  type HostDefinition,
  readHost,
  readHostObject,
  reportForHost,
} from "./host-definition.ts";
import { inferElementShape, inferShape, type VariablesAndLocals } from "./infer-shape.ts";
import { isKnownString, isNeverNull, isNullLiteral, literalKey } from "./literal-expressions.ts";
import type { ValueShape } from "./type-shapes.ts";

/** The normalised `hosts` expression, together with the details of the hosts that are known at compile time. */
export interface NormalisedHosts {
  readonly expression: Expression;
  /**
   * Whether a module inherits these hosts from its caller. If so, each host has its SSH settings in the `ssh` and
   * `circuit_ssh` attributes.
   */
  readonly areInherited?: boolean;
  /** The names of the SSH settings that at least one host may set, excluding the address. */
  readonly settings: ReadonlySet<string>;
  /** The names of the SSH settings that are known to be non-null on every host. */
  readonly nonNull: ReadonlySet<string>;
  /** The expressions for SSH secrets, such as passwords, that are written directly in the host definitions. */
  readonly secrets: readonly Expression[];
  /** The names of the settings, such as `port`, that may be set in any host's `bastion` list. */
  readonly jumpHostSettings: ReadonlySet<string>;
  /** Whether any host may have `groups`. */
  readonly mayHaveGroups?: boolean;
  /** The host names, if they are all literals. */
  readonly names: readonly string[] | undefined;
}

/** The details of a map of hosts that are known at compile time. */
export type HostSettingsSummary = Omit<NormalisedHosts, "expression">;

/**
 * Rewrites a `hosts` expression so that every host is an object with the same attributes, and reports invalid hosts.
 *
 * @param keepsZone whether the hosts keep their `zone`. Compiled hosts omit it, because no step depends on it.
 */
export function normaliseHosts(
  hosts: Expression,
  values: VariablesAndLocals,
  report: DiagnosticCallback,
  keepsZone = false,
): NormalisedHosts {
  if (hosts.kind === "parentheses") return normaliseHosts(hosts.inner, values, report, keepsZone);
  if (hosts.kind === "object") checkHostNames(hosts, report);
  return (
    normaliseObjectLiteral(hosts, values, report, keepsZone) ??
    normaliseForExpression(hosts, values, report, keepsZone) ??
    normaliseDynamicHosts(hosts, inferElementShape(hosts, values), keepsZone)
  );
}

/**
 * Normalises a `hosts` map that is written as an object literal. Returns undefined if the structure of any host is not
 * known until evaluation.
 */
function normaliseObjectLiteral(
  hosts: Expression,
  values: VariablesAndLocals,
  report: DiagnosticCallback,
  keepsZone: boolean,
): NormalisedHosts | undefined {
  if (hosts.kind !== "object") return undefined;
  const isPlain = (value: Expression) => hasPlainShape(value, inferShape(value, values));
  if (hosts.items.some((item) => !isPlain(item.value))) {
    // Still validate the hosts whose structure is known at compile time.
    for (const { key, value } of hosts.items) if (isPlain(value)) readHost(value, reportForHost(key, report));
    return undefined;
  }
  const read = hosts.items.map((item) => ({
    key: item.key,
    host: readHost(item.value, reportForHost(item.key, report)),
  }));
  const all = read.map(({ host }) => host.settings);
  const settings = sharedSshSettings.filter((name) => all.some((one) => one.has(name)));
  const haveGroups = read.some(({ host }) => host.groups !== undefined);
  const items = read.map(({ key, host }) => {
    const name = nameFromKey(key);
    return {
      key: literalKey(key) === undefined ? buildValidatedName(key) : key,
      value: buildHostObject(name, host, settings, { haveGroups, keepsZone }),
    };
  });
  return {
    expression: { ...hosts, items },
    settings: new Set(settings),
    nonNull: findNonNullSettings(settings, all),
    secrets: all.flatMap(findSecrets),
    jumpHostSettings: new Set(all.flatMap((one) => [...findJumpHostSettings(one.get("bastion"))])),
    mayHaveGroups: haveGroups,
    names: literalNames(hosts),
  };
}

/** Normalises hosts of the form `{ for k, v in x : k => { address = … } }`. Returns undefined for other expressions. */
function normaliseForExpression(
  hosts: Expression,
  values: VariablesAndLocals,
  report: DiagnosticCallback,
  keepsZone: boolean,
): NormalisedHosts | undefined {
  if (hosts.kind !== "for" || hosts.key === undefined || hosts.grouped) return undefined;
  if (!hasPlainShape(hosts.value, inferElementShape(hosts, values))) return undefined;
  const host = readHost(hosts.value, report);
  const settings = sharedSshSettings.filter((name) => host.settings.has(name));
  const expression: ForExpression = {
    ...hosts,
    key: buildValidatedName(hosts.key),
    value: buildHostObject(hosts.key, host, settings, { haveGroups: host.groups !== undefined, keepsZone }),
  };
  return {
    expression,
    settings: new Set(settings),
    nonNull: findNonNullSettings(settings, [host.settings]),
    secrets: findSecrets(host.settings),
    jumpHostSettings: findJumpHostSettings(host.settings.get("bastion")),
    mayHaveGroups: host.groups !== undefined,
    names: undefined,
  };
}

/**
 * Normalises a computed `hosts` value, in which each host may turn out to be an address string or an object.
 *
 * @param shape the inferred structure that all of the hosts share, if any
 */
function normaliseDynamicHosts(
  hosts: Expression,
  shape: ValueShape | undefined,
  keepsZone: boolean,
): NormalisedHosts {
  const build = buildAt(hosts);
  const host = build.path("host");
  const optional = (name: string, otherwise: Expression) =>
    shape === undefined || shape.attributes.has(name)
      ? build.call("try", build.attributeOf(host, name), otherwise)
      : otherwise;
  const names = sharedSshSettings.filter((name) => shape?.attributes.has(name) ?? true);
  const mayHaveGroups = shape?.attributes.has("groups") ?? true;
  const expression = build.forObject({
    keyName: "name",
    valueName: "host",
    collection: hosts,
    key: buildValidatedName(build.path("name")),
    value: build.object({
      name: build.path("name"),
      address: buildAddress(host, shape, build),
      port: optional("port", build.nullValue()),
      ...Object.fromEntries(names.map((name) => [name, optional(name, build.nullValue())])),
      vars: optional("vars", build.object({})),
      ...(keepsZone && { zone: optional("zone", build.nullValue()) }),
      ...(mayHaveGroups && { groups: normaliseGroups(optional("groups", build.nullValue())) }),
    }),
  });
  return {
    expression,
    settings: new Set(names),
    nonNull: new Set(),
    secrets: hosts.kind === "object" ? hosts.items.flatMap((item) => findHostSecrets(item.value)) : [],
    jumpHostSettings: new Set(names.includes("bastion") ? jumpHostSettingNames : []),
    mayHaveGroups,
    names: hosts.kind === "object" ? literalNames(hosts) : undefined,
  };
}

function buildAddress(host: Expression, shape: ValueShape | undefined, build: SyntaxNodeBuilder): Expression {
  const own = build.attributeOf(host, "address");
  if (shape === undefined) return build.call("try", own, build.call("tostring", host));
  if (shape.attributes.size === 0) return host;
  return shape.mayBeString ? build.call("try", own, build.call("tostring", host)) : own;
}

const findSecrets = (settings: ReadonlyMap<string, Expression>): readonly Expression[] => [
  ...secretSettings.flatMap((name) => {
    const value = settings.get(name);
    return value === undefined || isNullLiteral(value) ? [] : [value];
  }),
  ...findJumpHostSecrets(settings.get("bastion")),
];

/**
 * Returns the expressions that set a host's secrets, such as its password. Returns an empty list unless the host is an
 * object literal.
 */
const findHostSecrets = (value: Expression): readonly Expression[] =>
  value.kind === "object" && hasPlainShape(value)
    ? findSecrets(readHostObject(value, () => undefined).settings)
    : [];

function literalNames(hosts: ObjectExpression): readonly string[] | undefined {
  const names = hosts.items.map((item) => literalKey(item.key));
  return names.every((name) => name !== undefined) ? names : undefined;
}

/**
 * Checks whether the structure of a host is known at compile time. This is true for an address string, and for an
 * object literal without computed keys.
 */
const hasPlainShape = (value: Expression, shape?: ValueShape): boolean =>
  value.kind === "parentheses"
    ? hasPlainShape(value.inner, shape)
    : value.kind === "object"
      ? value.items.every((item) => literalKey(item.key) !== undefined)
      : isAddress(shape) ||
        isKnownString(value) ||
        value.kind === "number" ||
        value.kind === "keyword" ||
        value.kind === "tuple";

const isAddress = (shape: ValueShape | undefined): boolean =>
  shape?.mayBeString === true && shape.attributes.size === 0;

function buildHostObject(
  name: Expression,
  host: HostDefinition,
  settings: readonly string[],
  { haveGroups, keepsZone }: { readonly haveGroups: boolean; readonly keepsZone: boolean },
): Expression {
  const build = buildAt(host.address);
  const set = (setting: string) => host.settings.get(setting) ?? build.nullValue();
  return build.object({
    name,
    address: host.address,
    port: set("port"),
    ...Object.fromEntries(settings.map((setting) => [setting, set(setting)])),
    vars: host.vars ?? build.object({}),
    ...(keepsZone && { zone: host.zone ?? build.nullValue() }),
    ...(haveGroups
      ? { groups: host.groups === undefined ? build.tuple([]) : normaliseGroups(host.groups) }
      : {}),
  });
}

/**
 * Normalises a host's `groups` to a list. Null becomes an empty list, and any other value that is not a collection
 * causes an error.
 */
function normaliseGroups(groups: Expression): Expression {
  const build = buildAt(groups);
  if (groups.kind === "tuple") return groups;
  if (isNullLiteral(groups)) return build.tuple([]);
  const all = build.forTuple({ valueName: "group", collection: groups, value: build.path("group") });
  return build.conditional(build.equal(groups, build.nullValue()), build.tuple([]), all);
}

const findNonNullSettings = (
  settings: readonly string[],
  hosts: readonly ReadonlyMap<string, Expression>[],
): ReadonlySet<string> =>
  new Set(
    settings.filter((name) =>
      hosts.every((host) => {
        const value = host.get(name);
        return value !== undefined && isNeverNull(value);
      }),
    ),
  );

/** Converts the key of a host to an expression for its name. A bare key becomes a string literal. */
function nameFromKey(key: Expression): Expression {
  if (key.kind === "parentheses") return nameFromKey(key.inner);
  const text = literalKey(key);
  return text === undefined ? key : buildAt(key).string(text);
}

/**
 * Wraps a host name in an expression that fails if the name is invalid. In particular, a name must not contain `/`,
 * which is the separator in instance keys of the form `HOST/KEY`.
 */
function buildValidatedName(name: Expression): Expression {
  const build = buildAt(name);
  const inner = name.kind === "parentheses" ? name.inner : name;
  return build.call("regex", build.string(hostNamePattern), inner);
}

/** Reports names in a `hosts` expression that are available only in steps and handlers, such as `host` and `each`. */
export function checkHostsScope(hosts: Expression, report: DiagnosticCallback): void {
  const roots = new Set(["each", "host", "step", "handler", "circuit"]);
  visitExpression(hosts, (node, bound) => {
    if (node.kind !== "variable" || bound.has(node.name) || !roots.has(node.name)) return;
    report(
      errorDiagnostic(
        "reference-not-allowed",
        `"${node.name}" cannot be used in hosts`,
        `The "${node.name}" object is available only in steps and handlers, which are evaluated after the hosts are known.`,
        { range: node },
      ),
    );
  });
}
