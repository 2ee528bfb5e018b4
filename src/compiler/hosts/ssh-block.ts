/**
 * @module Builds the `ssh` block of a compiled resource.
 *
 * Each setting is resolved separately, in this order of precedence: the step or handler, the host, the enclosing
 * `circuit` block and, inside a module, the caller's SSH settings. If a setting is not defined anywhere, it is omitted
 * so that the provider's default applies.
 */

import { isDeepStrictEqual } from "node:util";
import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import {
  isJumpPathSetting,
  type JumpHostSettingName,
  jumpPathSettings,
  plainSettings,
  trustSettings,
} from "../../host/login/index.ts";
import type { Attribute, Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import { findJumpHostSettings } from "../declare/bastions.ts";
import type { SshDeclaration } from "../declare/declaration.ts";
import { resolveExpression } from "../lower/resolve-references.ts";
import { type CircuitNameScope, createCircuitScope } from "../lower/scope.ts";
import { buildAt, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import type { HostSettingsSummary } from "./hosts.ts";
import { buildInheritedSetting, mergeInheritedLogin } from "./inherited-login.ts";
import { isNeverNull, isNullLiteral } from "./literal-expressions.ts";
import {
  buildBastionBlocks,
  buildBastionList,
  buildMixedSetting,
  hasMixedJumpPaths,
  type JumpHosts,
  resolveJumpHosts,
  type SshProxySettings,
  type SshSettingCandidate,
  selectRelevantLevels,
} from "./ssh-proxy-settings.ts";

/**
 * The sources of SSH settings in order of precedence: the step or handler, then the host, then the enclosing `circuit`
 * block.
 */
export interface SshSettingSources {
  readonly member: SshDeclaration | undefined;
  /** The target host, or undefined when building settings that are shared by all hosts. */
  readonly host: SshTargetHost | undefined;
  readonly circuit: SshDeclaration | undefined;
}

/** The host that an SSH connection is made to, with accessors for its address and SSH settings. */
export interface SshTargetHost {
  readonly address: (build: SyntaxNodeBuilder) => Expression;
  /** Returns the value of an SSH setting from the host's definition, or undefined if the host does not set it. */
  readonly setting: (name: string, build: SyntaxNodeBuilder) => SshSettingCandidate | undefined;
  /** Returns the caller's login as one object. This function is defined only inside modules. */
  readonly inheritedLogin?: (build: SyntaxNodeBuilder) => Expression;
  /**
   * Returns an SSH setting that a module inherits from its caller. `name` is a non-secret setting, or `login` for the
   * key under which the provider stores the caller's secrets. This function is defined only inside modules.
   */
  readonly inheritedSetting?: (name: string, build: SyntaxNodeBuilder) => SshSettingCandidate;
}

/**
 * Builds the `ssh` block of a resource. Secrets are left out, and the block refers to them by a key in the provider's
 * `circuit_logins` map. In a module that runs on its caller's hosts, it builds an `ssh` argument instead.
 *
 * @param entry an expression for that key
 * @param origin the source range to assign to the block
 * @param report receives errors in the step's or handler's own settings. {@link checkCircuitLogin} checks the settings
 *   of the enclosing `circuit` block.
 */
export function buildLogin(
  sources: SshSettingSources,
  entry: Expression | undefined,
  scope: CircuitNameScope,
  origin: SourceRange,
  report: DiagnosticCallback,
): Attribute | Block {
  const build = buildAt(origin);
  if (sources.host?.inheritedLogin !== undefined)
    return build.attribute("ssh", buildLoginObject(sources, entry, scope, build, report));
  const address = sources.host?.address(build) ?? build.nullValue();
  const { settings, jumpHosts } = resolveNonSecretLogin(sources, entry, scope, build, report);
  return build.block("ssh", [
    ...Object.entries({ address, ...settings }).map(([name, value]) => build.attribute(name, value)),
    ...(jumpHosts === undefined ? [] : buildBastionBlocks(jumpHosts, build)),
  ]);
}

/** Builds an object with the address and the non-secret SSH settings, in the form of an `ssh` argument. */
export function buildLoginObject(
  sources: SshSettingSources,
  entry: Expression | undefined,
  scope: CircuitNameScope,
  build: SyntaxNodeBuilder,
  report: DiagnosticCallback = () => undefined,
): Expression {
  const resolve = (from: SshSettingSources, login: Expression | undefined): Record<string, Expression> => {
    const { settings, jumpHosts } = resolveNonSecretLogin(from, login, scope, build, report);
    const address = from.host?.address(build);
    return {
      ...(address && !isNullLiteral(address) && { address }),
      ...settings,
      ...(jumpHosts && { bastion: buildBastionList(jumpHosts, build) }),
    };
  };
  const { member, host, circuit } = sources;
  if (host?.inheritedLogin === undefined) return build.object(resolve(sources, entry));
  const login = host.inheritedLogin(build);
  const caller = { ...host, address: () => build.attributeOf(login, "address"), setting: () => undefined };
  const inheritedEntry = host.inheritedSetting?.("login", build).expression;
  // Most steps override nothing. Building and comparing each setting twice would be half of their compilation.
  const overridesNothing =
    (member ?? circuit) === undefined &&
    [...plainSettings, ...jumpPathSettings].every((name) => host.setting(name, build) === undefined) &&
    isDeepStrictEqual([host.address(build), entry], [caller.address(), inheritedEntry]);
  if (overridesNothing) return login;
  const resolved = resolve(sources, entry);
  const inherited = resolve({ member: undefined, host: caller, circuit: undefined }, inheritedEntry);
  return mergeInheritedLogin(login, resolved, inherited, build);
}

/** Resolves the non-secret SSH settings and jump hosts of a connection, which are safe to store in the state. */
function resolveNonSecretLogin(
  sources: SshSettingSources,
  entry: Expression | undefined,
  scope: CircuitNameScope,
  build: SyntaxNodeBuilder,
  report: DiagnosticCallback,
) {
  const settings: Record<string, Expression> = {};
  const levels = selectRelevantLevels(collectJumpPathLevels(sources, scope, build, report));
  const resolveJumpPathSetting = (name: JumpHostSettingName) =>
    hasMixedJumpPaths(levels)
      ? buildMixedSetting(name, levels, build)
      : buildFirstNonNull(collectCandidates(name, levels), build);
  for (const name of plainSettings) {
    if (name === "bastion") continue;
    const value = isJumpPathSetting(name)
      ? resolveJumpPathSetting(name)
      : resolveLoginSetting(name, sources, scope, build, report);
    if (value !== undefined) settings[name] = value;
  }
  if (entry !== undefined) settings.login = entry;
  return { settings, jumpHosts: resolveJumpHosts(levels, build) };
}

const collectCandidates = (
  name: JumpHostSettingName,
  levels: readonly SshProxySettings[],
): readonly SshSettingCandidate[] => levels.flatMap((level) => level[name] ?? []);

/** Returns the jump hosts of an SSH connection, or undefined if `bastion` is not set anywhere. */
export function resolveLoginJumpHosts(
  sources: SshSettingSources,
  scope: CircuitNameScope,
  build: SyntaxNodeBuilder,
): JumpHosts | undefined {
  // Ignore errors here, because they are reported when the resources are compiled.
  return resolveJumpHosts(
    selectRelevantLevels(collectJumpPathLevels(sources, scope, build, () => undefined)),
    build,
  );
}

function collectJumpPathLevels(
  { member, host, circuit }: SshSettingSources,
  scope: CircuitNameScope,
  build: SyntaxNodeBuilder,
  report: DiagnosticCallback,
): readonly SshProxySettings[] {
  const level = (
    candidate: (name: JumpHostSettingName) => SshSettingCandidate | undefined,
  ): SshProxySettings =>
    Object.fromEntries(
      jumpPathSettings.flatMap((name) => {
        const found = candidate(name);
        return found === undefined ? [] : [[name, found]];
      }),
    );
  return [
    level((name) => getDeclaredSetting(member, name, scope, report)),
    level((name) => host?.setting(name, build)),
    level((name) => getDeclaredSetting(circuit, name, createCircuitScope(scope), () => undefined)),
    level((name) => host?.inheritedSetting?.(name, build)),
  ];
}

/**
 * Builds the value of one SSH setting. The step's value takes precedence, then the host's, then the enclosing `circuit`
 * block's. Lists of trusted accounts add up instead. Returns undefined if the setting is not defined anywhere.
 */
export function resolveLoginSetting(
  name: string,
  { member, host, circuit }: SshSettingSources,
  scope: CircuitNameScope,
  build: SyntaxNodeBuilder,
  report: DiagnosticCallback,
): Expression | undefined {
  const candidates = [
    getDeclaredSetting(member, name, scope, report),
    host?.setting(name, build),
    getDeclaredSetting(circuit, name, createCircuitScope(scope), () => undefined),
    plainSettings.includes(name) ? host?.inheritedSetting?.(name, build) : undefined,
  ].filter((candidate) => candidate !== undefined);
  return trustSettings.includes(name)
    ? buildJoinedList(candidates, build)
    : buildFirstNonNull(candidates, build);
}

/** Reports invalid references in the `ssh` settings of a `circuit` block. */
export function checkCircuitLogin(
  ssh: SshDeclaration | undefined,
  scope: CircuitNameScope,
  report: DiagnosticCallback,
): void {
  if (ssh === undefined) return;
  const expressions = [
    ...(ssh.form === "object" ? [ssh.object] : []),
    ...[...ssh.settings].flatMap(([name, value]) => (plainSettings.includes(name) ? [value] : [])),
  ];
  for (const expression of expressions) resolveExpression(expression, createCircuitScope(scope), report);
}

function getDeclaredSetting(
  ssh: SshDeclaration | undefined,
  name: string,
  scope: CircuitNameScope,
  report: DiagnosticCallback,
): SshSettingCandidate | undefined {
  if (ssh === undefined) return undefined;
  if (ssh.form === "object" && !ssh.settings.has(name)) {
    const build = buildAt(ssh.object);
    if (ssh.attributes?.has(name) === false) return undefined;
    const object = resolveExpression(ssh.object, scope, report);
    return {
      expression: build.call("try", build.attributeOf(object, name), build.nullValue()),
      nonNull: false,
    };
  }
  const expression = ssh.settings.get(name);
  if (expression === undefined || isNullLiteral(expression)) return undefined;
  return {
    expression: resolveExpression(expression, scope, report),
    nonNull: isNeverNull(expression),
    isWritten: true,
    jumpHostSettings: findJumpHostSettings(expression),
  };
}

/**
 * Returns the address and SSH settings for connecting to a host from the `hosts` map.
 *
 * @param host builds the expression for the host object
 */
export const circuitHostTarget = (
  hosts: HostSettingsSummary,
  host: (build: SyntaxNodeBuilder) => Expression,
): SshTargetHost => ({
  address: (build) =>
    build.attributeOf(hosts.areInherited ? build.attributeOf(host(build), "ssh") : host(build), "address"),
  setting: (name, build) =>
    hosts.settings.has(name)
      ? {
          expression: build.attributeOf(host(build), name),
          nonNull: hosts.nonNull.has(name),
          jumpHostSettings: hosts.jumpHostSettings,
        }
      : undefined,
  ...inheritLogin(hosts, (build) => build.attributeOf(host(build), "ssh")),
});

/**
 * Returns the default SSH settings for a step that `run_on` delegates to a host outside the `hosts` map. The caller
 * must add that host's address and settings.
 *
 * @param host builds the expression for the host that the step is delegated from
 */
export const externalHostTarget = (
  hosts: HostSettingsSummary,
  host: (build: SyntaxNodeBuilder) => Expression,
): SshTargetHost => ({
  address: (build) => build.nullValue(),
  setting: () => undefined,
  ...inheritLogin(hosts, (build) => build.attributeOf(host(build), "circuit_ssh")),
});

/**
 * Returns the accessors for the login that a module inherits from its caller, or an empty object outside such a module.
 *
 * @param login builds the expression for the caller's login
 */
export const inheritLogin = (
  { areInherited, jumpHostSettings }: HostSettingsSummary,
  login: (build: SyntaxNodeBuilder) => Expression,
): Pick<SshTargetHost, "inheritedLogin" | "inheritedSetting"> =>
  areInherited
    ? {
        inheritedLogin: login,
        inheritedSetting: (name, build) => ({
          ...buildInheritedSetting(login(build), name, build),
          jumpHostSettings,
        }),
      }
    : {};

/** Builds an expression that joins lists, each of which may be null. Returns undefined if there are no lists. */
function buildJoinedList(
  candidates: readonly SshSettingCandidate[],
  build: SyntaxNodeBuilder,
): Expression | undefined {
  if (candidates.length < 2) return candidates[0]?.expression;
  const written = candidates.find(({ isWritten }) => isWritten)?.expression;
  const here = written === undefined ? build : buildAt(written);
  const lists = candidates.map(({ expression, nonNull }) =>
    nonNull ? expression : here.call("coalesce", expression, here.tuple([])),
  );
  const joined = here.call("flatten", here.tuple(lists));
  // A setting that nobody uses stays null, so that plans do not show an empty list.
  return written ? joined : here.call("try", here.call("coalescelist", joined), here.nullValue());
}

/**
 * Builds an expression that selects the first non-null value, or null if all values are null. Returns undefined if the
 * list is empty.
 */
function buildFirstNonNull(
  candidates: readonly SshSettingCandidate[],
  build: SyntaxNodeBuilder,
): Expression | undefined {
  const end = candidates.findIndex((candidate) => candidate.nonNull);
  const relevant = end === -1 ? candidates : candidates.slice(0, end + 1);
  const [first, second] = relevant;
  if (second === undefined) return first?.expression;
  // Make errors point to the setting in the `ssh` block. Invalid values in a host definition are reported separately.
  const written = relevant.find(({ isWritten }) => isWritten)?.expression;
  const here = written === undefined ? build : buildAt(written);
  const chosen = here.call("coalesce", ...relevant.map((candidate) => candidate.expression));
  return end === -1 ? here.call("try", chosen, here.nullValue()) : chosen;
}
