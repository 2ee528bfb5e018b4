/**
 * @module Compiles the SSH settings that route a connection through other hosts: `proxy_jump`, `proxy_command` and
 * `bastion`. They are overridden as a group. For example, `proxy_jump` on a step replaces any `bastion` blocks that the
 * step would inherit.
 */

import {
  type JumpHostSettingName,
  jumpHostSecretName,
  jumpHostSecrets,
  jumpHostSettingNames,
  jumpPathSettings,
} from "../../host/login/index.ts";
import type { Attribute, Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import { literalJumpHosts } from "../declare/bastions.ts";
import { buildAt, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import { isNullLiteral, literalKey } from "./literal-expressions.ts";

/**
 * One possible value for an SSH setting. A setting can be defined in several places, such as on a step and on its host,
 * and the non-null value with the highest precedence wins.
 */
export interface SshSettingCandidate {
  readonly expression: Expression;
  /** Whether the value is known to be non-null, so that values with lower precedence can be ignored. */
  readonly nonNull: boolean;
  /** Whether the user wrote this expression directly as the setting's value, so that errors can point to it. */
  readonly isWritten?: boolean;
  /** The names of the settings that the jump hosts may have. This applies only to `bastion`. */
  readonly jumpHostSettings?: ReadonlySet<string>;
}

/**
 * The `proxy_jump`, `proxy_command` and `bastion` settings that are defined in one place, such as on a step or on a
 * host. Arrays of this type are sorted from highest to lowest precedence.
 */
export type SshProxySettings = Readonly<Partial<Record<JumpHostSettingName, SshSettingCandidate>>>;

/** The jump hosts (bastions) that an SSH connection passes through. */
export interface JumpHosts {
  /**
   * The object literal of each jump host. Undefined if the list is computed, or if it is not known until evaluation
   * which of several lists applies.
   */
  readonly jumpHosts: readonly Expression[] | undefined;
  /** An expression for the list of jump host objects. It never evaluates to null. */
  readonly list: Expression;
  readonly names: ReadonlySet<string>;
}

/**
 * Filters out SSH proxy settings that can never take effect. For example, if a step sets `proxy_jump` to a literal
 * string, the proxy settings of its host are dropped.
 */
export function selectRelevantLevels(levels: readonly SshProxySettings[]): readonly SshProxySettings[] {
  const nonEmpty = levels.filter((level) => listSetSettings(level).length > 0);
  const end = nonEmpty.findIndex((level) => listSetSettings(level).some((name) => level[name]!.nonNull));
  return end === -1 ? nonEmpty : nonEmpty.slice(0, end + 1);
}

const listSetSettings = (level: SshProxySettings): readonly JumpHostSettingName[] =>
  jumpPathSettings.filter((name) => level[name] !== undefined);

/**
 * Checks whether different SSH proxy settings compete, such as `proxy_jump` on a step and `bastion` on its host. In
 * that case, the effective setting is known only after evaluation.
 */
export const hasMixedJumpPaths = (levels: readonly SshProxySettings[]): boolean =>
  levels.length > 1 && new Set(levels.flatMap(listSetSettings)).size > 1;

/**
 * Builds the value of `proxy_jump` or `proxy_command`. It evaluates to null if a different proxy setting takes
 * precedence. Returns undefined if the setting is not used at all.
 */
export function buildMixedSetting(
  name: JumpHostSettingName,
  levels: readonly SshProxySettings[],
  build: SyntaxNodeBuilder,
): Expression | undefined {
  if (levels.every((level) => level[name] === undefined)) return undefined;
  return buildInnermostValue(name, levels, build.nullValue(), build);
}

/** Returns the effective jump hosts of an SSH connection, or undefined if `bastion` is not set anywhere. */
export function resolveJumpHosts(
  levels: readonly SshProxySettings[],
  build: SyntaxNodeBuilder,
): JumpHosts | undefined {
  const candidates = levels.flatMap((level) => level.bastion ?? []);
  const [only, second] = candidates;
  if (only === undefined) return undefined;
  const names = new Set(
    candidates.flatMap(({ jumpHostSettings }) => [...(jumpHostSettings ?? jumpHostSettingNames)]),
  );
  const jumpHosts =
    second === undefined && !hasMixedJumpPaths(levels) ? literalJumpHosts(only.expression) : undefined;
  if (jumpHosts !== undefined) return { jumpHosts, list: only.expression, names };
  const none = build.tuple([]);
  const list =
    only.nonNull && second === undefined && !hasMixedJumpPaths(levels)
      ? only.expression
      : buildInnermostValue("bastion", levels, none, build);
  return { jumpHosts: undefined, list, names };
}

function buildInnermostValue(
  name: JumpHostSettingName,
  levels: readonly SshProxySettings[],
  otherwise: Expression,
  build: SyntaxNodeBuilder,
): Expression {
  const isCertain = levels.at(-1)?.[name]?.nonNull ?? false;
  const probed = buildProbes(name, levels, otherwise, build);
  // Make errors point to the setting in the `ssh` block. Invalid values in a host definition are reported separately.
  const written = levels.map((level) => level[name]).find((candidate) => candidate?.isWritten);
  const here = written === undefined ? build : buildAt(written.expression);
  return here.call("try", ...probed, ...(isCertain ? [] : [otherwise]));
}

/**
 * Builds the arguments of a `try` call that selects the proxy setting with the highest precedence. Each argument fails
 * if its setting is null. This avoids `== null`, which would make the whole result sensitive if the setting contains a
 * secret.
 */
function buildProbes(
  name: JumpHostSettingName,
  levels: readonly SshProxySettings[],
  otherwise: Expression,
  build: SyntaxNodeBuilder,
): readonly Expression[] {
  return levels.flatMap((level, depth) => {
    const own = level[name];
    // A different proxy setting matters only if it can override `name`. That is impossible at the lowest precedence
    // level, so ignore the other settings there.
    const isLast = depth === levels.length - 1;
    const others = isLast ? [] : listSetSettings(level).filter((other) => other !== name);
    const buildOverrideProbe = (other: JumpHostSettingName): Expression =>
      build.index(build.tuple([otherwise, buildProbe(other, level[other]!, build)]), build.number(0));
    return [...(own === undefined ? [] : [buildProbe(name, own, build)]), ...others.map(buildOverrideProbe)];
  });
}

const buildProbe = (
  name: JumpHostSettingName,
  { expression, nonNull }: SshSettingCandidate,
  build: SyntaxNodeBuilder,
): Expression =>
  nonNull
    ? expression
    : name === "bastion"
      ? build.forTuple({ valueName: "hop", collection: expression, value: build.path("hop") })
      : build.call("coalesce", expression);

/** Builds the `bastion` blocks of a resource. Secrets are omitted because resource settings are stored in the state. */
export function buildBastionBlocks(
  { jumpHosts, list, names }: JumpHosts,
  build: SyntaxNodeBuilder,
): readonly Block[] {
  const settings = listNonSecretSettings(names);
  if (jumpHosts === undefined) return [buildDynamicBastion(list, settings, build)];
  return jumpHosts.map((jumpHost) => {
    const set = new Map(getObjectEntries(jumpHost));
    const items = settings.flatMap((name): Attribute[] => {
      const value = set.get(name);
      return value === undefined || isNullLiteral(value) ? [] : [build.attribute(name, value)];
    });
    return build.block("bastion", items);
  });
}

/** Builds the jump hosts as a list of objects without secrets, for passing to a module. */
export const buildBastionList = ({ list, names }: JumpHosts, build: SyntaxNodeBuilder): Expression =>
  build.forTuple({
    valueName: "hop",
    collection: list,
    value: build.object(
      Object.fromEntries(
        listNonSecretSettings(names).map((name) => [
          name,
          buildJumpHostSetting(build.path("hop"), name, build),
        ]),
      ),
    ),
  });

const listNonSecretSettings = (names: ReadonlySet<string>): readonly string[] =>
  jumpHostSettingNames.filter((name) => names.has(name) && !jumpHostSecrets.includes(name));

function buildJumpHostSetting(jumpHost: Expression, name: string, build: SyntaxNodeBuilder): Expression {
  const value = build.attributeOf(jumpHost, name);
  return name === "address" ? value : build.call("try", value, build.nullValue());
}

const getObjectEntries = (jumpHost: Expression): readonly (readonly [string, Expression])[] =>
  jumpHost.kind === "object" ? jumpHost.items.map(({ key, value }) => [literalKey(key)!, value]) : [];

/** Builds a `dynamic "bastion"` block for a list of jump hosts whose length is known only after evaluation. */
function buildDynamicBastion(list: Expression, settings: readonly string[], build: SyntaxNodeBuilder): Block {
  const jumpHost = build.path("bastion", "value");
  const items = settings.map((name) => build.attribute(name, buildJumpHostSetting(jumpHost, name, build)));
  const block = build.block("dynamic", [build.attribute("for_each", list), build.block("content", items)]);
  const { file, start, end } = block;
  return { ...block, labels: [{ value: "bastion", quoted: true, file, start, end }] };
}

/**
 * Builds maps of the jump hosts' secrets for the provider's `circuit_logins` setting. Returns an empty list if no jump
 * host can have a secret.
 */
export function buildJumpHostSecretMaps(
  { jumpHosts, list, names }: JumpHosts,
  build: SyntaxNodeBuilder,
): readonly Expression[] {
  const secrets = jumpHostSecrets.filter((name) => names.has(name));
  if (jumpHosts === undefined) return secrets.map((name) => buildSecretsByIndex(name, list, build));
  const items = jumpHosts.flatMap((jumpHost, index) =>
    getObjectEntries(jumpHost)
      .filter(([name, value]) => secrets.includes(name) && !isNullLiteral(value))
      .map(([name, value]) => ({ key: build.string(jumpHostSecretName(index, name)), value })),
  );
  return items.length === 0 ? [] : [{ ...build.object({}), items }];
}

/**
 * Builds an expression such as `{ for index, hop in list : "bastion/${index}/password" => try(hop.password, null) }`.
 */
function buildSecretsByIndex(name: string, list: Expression, build: SyntaxNodeBuilder): Expression {
  const [before, after] = jumpHostSecretName(0, name).split("0");
  return build.forObject({
    keyName: "index",
    valueName: "hop",
    collection: list,
    key: build.template(before!, build.path("index"), after!),
    value: build.call("try", build.attributeOf(build.path("hop"), name), build.nullValue()),
  });
}
