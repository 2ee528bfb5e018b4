/** @module Collects source-level information about each resource in the root module and its child modules. */
import {
  type AllowedFinding,
  type Configuration,
  literalKey,
  literalString,
  notifyVariable,
  type Resource,
} from "../../compiler/index.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { isSecretName } from "../../diagnostics/source-masking.ts";
import { findReferences } from "../../lang/eval/references.ts";
import type { Expression, HclBody } from "../../lang/hcl/syntax-tree.ts";
import { formatCallPath, inModule, parseAddress } from "../../values/address.ts";
import { at } from "../../values/path.ts";
import { settingRange } from "../evaluate/resources/setting-source-range.ts";
import type { WrittenSetting } from "./snapshot.ts";

export interface ResourceDeclarationInfo {
  /**
   * The analyzer warnings that `allow_findings` suppresses for this resource. Its own entries come first, followed by
   * entries inherited from enclosing blocks.
   */
  readonly allowances: readonly AllowedFinding[];
  /**
   * The settings that appear in the source, or null if the source is unavailable. Settings in `ssh` blocks have the key
   * `ssh.NAME`.
   */
  readonly written: Readonly<Record<string, WrittenSetting>> | null;
  readonly notifies: readonly string[];
  /** The source ranges of the enclosing `module` blocks, innermost first. */
  readonly calls: readonly SourceRange[];
  rangeOf(path: readonly (string | number)[]): SourceRange;
}

export interface ConfigurationDeclarations {
  readonly allowances: readonly AllowedFinding[];
  /**
   * Returns the declaration for an address. If the resource exists only in the state, or in a module that an external
   * engine downloaded, returns the nearest enclosing `module` block, if any.
   */
  of(address: string): ResourceDeclarationInfo | undefined;
}

/** The settings that a resource inherits from its enclosing blocks. */
interface InheritedSettings extends Pick<ResourceDeclarationInfo, "allowances" | "notifies" | "calls"> {
  readonly login: ReadonlyMap<string, Expression>;
  /** The source range of the enclosing block's `hosts` argument, which can also contain per-host SSH settings. */
  readonly hosts?: SourceRange | undefined;
}

export function collectDeclarations(root: Configuration): ConfigurationDeclarations {
  const outermost = { allowances: [], notifies: [], calls: [], login: getProviderLogin(root) };
  const found = new Map(walkDeclarations(root, [], outermost));
  return {
    allowances: [...new Set([...found.values()].flatMap(({ allowances }) => allowances))],
    of(address) {
      const parsed = parseAddress(address);
      if (parsed === undefined) return undefined;
      const calls = parsed.modules.map(({ name }) => name);
      const own = found.get(inModule(formatCallPath(calls), `${parsed.type}.${parsed.name}`));
      return (
        own ?? calls.map((_, depth) => found.get(formatCallPath(calls.slice(0, depth + 1)))).findLast(Boolean)
      );
    },
  };
}

/** Returns the settings of the provider's `ssh` block. */
export function getProviderLogin({ providers }: Configuration): ReadonlyMap<string, Expression> {
  return new Map(providers.flatMap(({ body }) => [...getLoginSettings(body)]));
}

const getLoginSettings = ({ items }: HclBody) =>
  new Map(
    items.flatMap((item) => {
      if (item.kind === "block") return item.type === "ssh" ? [...getArguments(item.body)] : [];
      return item.name === "ssh" ? listWrittenEntries(item.expression) : [];
    }),
  );

/** Lists the entries of an object literal, or of the literals that `merge` combines. */
function listWrittenEntries(node: Expression): readonly (readonly [string, Expression])[] {
  if (node.kind === "call" && node.name === "merge") return node.args.flatMap(listWrittenEntries);
  return (node.kind === "object" ? node.items : []).flatMap(({ key, value }) => {
    const name = literalKey(key);
    return name === undefined ? [] : [[name, value] as const];
  });
}

const getArguments = ({ items }: HclBody) =>
  new Map(
    items.flatMap((item) => (item.kind === "attribute" ? [[item.name, item.expression] as const] : [])),
  );

function* walkDeclarations(
  configuration: Configuration,
  path: readonly string[],
  outer: InheritedSettings,
): Iterable<[string, ResourceDeclarationInfo]> {
  const watchers = indexTriggers(configuration);
  const circuits = new Map(configuration.circuits.map((circuit) => [circuit.name, circuit]));
  const inherit = (
    address: string,
    member?: Pick<NonNullable<Resource["origin"]>, "circuit" | "allowances">,
  ): InheritedSettings => {
    const circuit = member && circuits.get(member.circuit);
    return {
      allowances: [member, circuit, outer].flatMap((block) => block?.allowances ?? []),
      notifies: [...new Set((watchers.get(address) ?? []).map(({ watcher }) => watcher)), ...outer.notifies],
      calls: outer.calls,
      login: new Map([...outer.login, ...(circuit?.writtenLogin ?? [])]),
      hosts: circuit?.isCalled === false ? circuit.hosts : outer.hosts,
    };
  };
  for (const resource of configuration.resources)
    yield [
      inModule(formatCallPath(path), resource.address),
      createDeclaration(resource, inherit(resource.address, resource.origin)),
    ];
  for (const { block } of configuration.unsupportedBlocks.filter((one) => one.block.type === "resource")) {
    const address = block.labels.map(({ value }) => value).join(".");
    const { rangeOf } = createDeclaration(
      { body: block.body, origin: undefined, range: block.header },
      outer,
    );
    yield [inModule(formatCallPath(path), address), { ...outer, written: null, rangeOf }];
  }
  for (const { name, member, range, configuration: called } of configuration.modules.values()) {
    const inherited = inherit(`module.${name}`, member);
    yield [formatCallPath([...path, name]), { ...inherited, written: null, rangeOf: () => range }];
    if (called !== undefined)
      yield* walkDeclarations(called, [...path, name], { ...inherited, calls: [range, ...outer.calls] });
  }
}

/**
 * Maps the address of each resource or module to the resources that list it in `triggers`. The compiler translates
 * `notify` into `triggers`, or into an input of a later module that exposes the handler.
 */
function indexTriggers({ resources, modules }: Configuration) {
  const pairs = [
    ...resources.map(
      ({ body, origin, name }) => [origin?.member ?? name, getArguments(body).get("triggers")] as const,
    ),
    ...[...modules.values()].map(
      ({ inputs, member, name }) => [`module.${member?.name ?? name}`, inputs.get(notifyVariable)] as const,
    ),
  ].flatMap(([watcher, triggers]) => {
    return (triggers === undefined ? [] : findReferences(triggers)).flatMap(({ root, steps: [first] }) =>
      first !== undefined && "attribute" in first ? [{ watched: `${root}.${first.attribute}`, watcher }] : [],
    );
  });
  return Map.groupBy(pairs, ({ watched }) => watched);
}

function createDeclaration(
  { body, origin, range }: Pick<Resource, "body" | "origin" | "range">,
  { allowances, notifies, calls, hosts, ...inherit }: InheritedSettings,
): ResourceDeclarationInfo {
  const login = new Map([
    ...inherit.login,
    ...(origin === undefined ? getLoginSettings(body) : (origin.writtenLogin ?? [])),
  ]);
  const settings = (prefix: string, written: ReadonlyMap<string, Expression>) =>
    [...written].map(([name, expression]) => [prefix + name, describeSetting(name, expression)]);
  return {
    allowances,
    notifies,
    calls,
    written: Object.fromEntries([...settings("", getArguments(body)), ...settings("ssh.", login)]),
    rangeOf: (path) =>
      (path[0] === "ssh" ? (login.get(String(path[1])) ?? hosts) : undefined) ??
      settingRange(body, at(...path)) ??
      range,
  };
}

function describeSetting(name: string, expression: Expression): WrittenSetting {
  const text = literalString(expression);
  if (text !== undefined || expression.kind !== "template" || isSecretName(name))
    return { literal: Boolean(text) };
  return {
    literal: false,
    template: expression.parts.map((part) => (part.kind === "literal" ? part.value : "…")).join(""),
  };
}
