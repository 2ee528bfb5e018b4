/**
 * @module A circuit's `hosts` in one form: `{ web1 = { name, address, port, …, vars } }`, whatever the user wrote.
 *
 * What the text shows is normalised in the text, so that partly unknown values keep their known parts;
 * everything else goes through `try`.
 */

import type { Report } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import {
  hostNamePattern,
  jumpHostSettingNames,
  secretSettings,
  sharedSshSettings,
} from "../../host/login/index.ts";
import type { Expression, For, ObjectExpression } from "../../lang/hcl/tree.ts";
import { findJumpHostSecrets, findJumpHostSettings } from "../declare/bastions.ts";
import { type Builder, buildAt } from "../lower/build.ts";
import { visitExpression } from "../lower/rewrite.ts";
import {
  checkHostNames,
  type HostDefinition,
  readHost,
  readHostObject,
  reportForHost,
} from "./host-definition.ts";
import { isKnownString, isNeverNull, isNullLiteral, literalKey } from "./literal.ts";
import { inferElementShape, inferForValueShape, inferShape, type NamedValues } from "./shapes.ts";
import type { ValueShape } from "./type-shapes.ts";

export interface NormalisedHosts {
  readonly expression: Expression;
  /** Whether they come from a calling circuit, with their logins in `ssh` and `circuit_ssh`. */
  readonly areGiven?: boolean;
  /** Login settings that any of the hosts may have, without the address. */
  readonly settings: ReadonlySet<string>;
  /** The settings that every host surely has. */
  readonly certain: ReadonlySet<string>;
  /** The login secrets in their settings that are written out. */
  readonly secrets: readonly Expression[];
  /** Settings that their bastions may have. */
  readonly jumpHostSettings: ReadonlySet<string>;
  /** The names of the hosts, if all of them are written out. */
  readonly names: readonly string[] | undefined;
}

export function normaliseHosts(hosts: Expression, values: NamedValues, report: Report): NormalisedHosts {
  if (hosts.kind === "parentheses") return normaliseHosts(hosts.inner, values, report);
  if (hosts.kind === "object") checkHostNames(hosts, report);
  return (
    normaliseObjectLiteral(hosts, values, report) ??
    normaliseForExpression(hosts, values, report) ??
    normaliseDynamicHosts(hosts, inferElementShape(hosts, values))
  );
}

/** Hosts whose names and values are written out. Undefined when a value may be a string or an object. */
function normaliseObjectLiteral(
  hosts: Expression,
  values: NamedValues,
  report: Report,
): NormalisedHosts | undefined {
  if (hosts.kind !== "object") return undefined;
  const isPlain = (value: Expression) => hasPlainShape(value, inferShape(value, values));
  if (hosts.items.some((item) => !isPlain(item.value))) {
    // The others are checked all the same.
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
      value: buildHostObject(name, host, settings, haveGroups),
    };
  });
  return {
    expression: { ...hosts, items },
    settings: new Set(settings),
    certain: findNonNullSettings(settings, all),
    secrets: all.flatMap(findSecrets),
    jumpHostSettings: new Set(all.flatMap((one) => [...findJumpHostSettings(one.get("bastion"))])),
    names: literalNames(hosts),
  };
}

/** `{ for k, v in x : k => { address = … } }` */
function normaliseForExpression(
  hosts: Expression,
  values: NamedValues,
  report: Report,
): NormalisedHosts | undefined {
  if (hosts.kind !== "for" || hosts.key === undefined || hosts.grouped) return undefined;
  if (!hasPlainShape(hosts.value, inferForValueShape(hosts, values))) return undefined;
  const host = readHost(hosts.value, report);
  const settings = sharedSshSettings.filter((name) => host.settings.has(name));
  const expression: For = {
    ...hosts,
    key: buildValidatedName(hosts.key),
    value: buildHostObject(hosts.key, host, settings, host.groups !== undefined),
  };
  return {
    expression,
    settings: new Set(settings),
    certain: findNonNullSettings(settings, [host.settings]),
    secrets: findSecrets(host.settings),
    jumpHostSettings: findJumpHostSettings(host.settings.get("bastion")),
    names: undefined,
  };
}

/** Hosts whose form is only known when they are evaluated. @param shape what the text shows of all of them */
function normaliseDynamicHosts(hosts: Expression, shape: ValueShape | undefined): NormalisedHosts {
  const build = buildAt(hosts);
  const host = build.path("host");
  const optional = (name: string, otherwise: Expression) =>
    shape === undefined || shape.attributes.has(name)
      ? build.call("try", build.attributeOf(host, name), otherwise)
      : otherwise;
  const names = sharedSshSettings.filter((name) => shape?.attributes.has(name) ?? true);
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
      ...(shape?.attributes.has("groups") === false
        ? {}
        : { groups: normaliseGroups(optional("groups", build.nullValue())) }),
    }),
  });
  return {
    expression,
    settings: new Set(names),
    certain: new Set(),
    secrets: hosts.kind === "object" ? hosts.items.flatMap((item) => findHostSecrets(item.value)) : [],
    jumpHostSettings: new Set(names.includes("bastion") ? jumpHostSettingNames : []),
    names: hosts.kind === "object" ? literalNames(hosts) : undefined,
  };
}

function buildAddress(host: Expression, shape: ValueShape | undefined, build: Builder): Expression {
  const own = build.attributeOf(host, "address");
  if (shape === undefined) return build.call("try", own, build.call("tostring", host));
  if (shape.attributes.size === 0) return host;
  return shape.mayBeText ? build.call("try", own, build.call("tostring", host)) : own;
}

const findSecrets = (settings: ReadonlyMap<string, Expression>): readonly Expression[] => [
  ...secretSettings.flatMap((name) => {
    const value = settings.get(name);
    return value === undefined || isNullLiteral(value) ? [] : [value];
  }),
  ...findJumpHostSecrets(settings.get("bastion")),
];

/** For one host of several whose values are not all written out. */
const findHostSecrets = (value: Expression): readonly Expression[] =>
  value.kind === "object" && hasPlainShape(value)
    ? findSecrets(readHostObject(value, () => undefined).settings)
    : [];

function literalNames(hosts: ObjectExpression): readonly string[] | undefined {
  const names = hosts.items.map((item) => literalKey(item.key));
  return names.every((name) => name !== undefined) ? names : undefined;
}

/** Whether the value is certainly a string, or an object with exactly the attributes in the text. */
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
  shape?.mayBeText === true && shape.attributes.size === 0;

function buildHostObject(
  name: Expression,
  host: HostDefinition,
  settings: readonly string[],
  haveGroups: boolean,
): Expression {
  const build = buildAt(host.address);
  const set = (setting: string) => host.settings.get(setting) ?? build.nullValue();
  return build.object({
    name,
    address: host.address,
    port: set("port"),
    ...Object.fromEntries(settings.map((setting) => [setting, set(setting)])),
    vars: host.vars ?? build.object({}),
    ...(haveGroups
      ? { groups: host.groups === undefined ? build.tuple([]) : normaliseGroups(host.groups) }
      : {}),
  });
}

/** Null means no groups. What is no list or set is an error where it is used as one, and does not pass for no groups. */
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

/** The name as an expression: what a bare key means as a string. */
function nameFromKey(key: Expression): Expression {
  if (key.kind === "parentheses") return nameFromKey(key.inner);
  const text = literalKey(key);
  return text === undefined ? key : buildAt(key).string(text);
}

/** The name, or an evaluation error when it is not valid: it must not contain the separator of a step's own key. */
function buildValidatedName(name: Expression): Expression {
  const build = buildAt(name);
  const inner = name.kind === "parentheses" ? name.inner : name;
  return build.call("regex", build.string(hostNamePattern), inner);
}

/** Names that only have a meaning in steps. */
export function checkHostsScope(hosts: Expression, report: Report): void {
  const roots = new Set(["each", "host", "step", "handler", "circuit"]);
  visitExpression(hosts, (node, hidden) => {
    if (node.kind !== "variable" || hidden.has(node.name) || !roots.has(node.name)) return;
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
