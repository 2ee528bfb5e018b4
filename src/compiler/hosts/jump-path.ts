/**
 * @module How a compiled login reaches its host: jump hosts, a command, or `bastion` blocks, all from the innermost
 * block that sets any of them. Settings further out are another jump path, not a part of this one.
 */

import {
  type JumpPathSetting,
  jumpHostSecretName,
  jumpHostSecrets,
  jumpHostSettingNames,
  jumpPathSettings,
} from "../../host/login/index.ts";
import type { Attribute, Block, Expression } from "../../lang/hcl/tree.ts";
import { literalJumpHosts } from "../declare/bastions.ts";
import { type Builder, buildAt } from "../lower/build.ts";
import { isNullLiteral, literalKey } from "./literal.ts";

/** A setting as one block has it. */
export interface SettingCandidate {
  readonly expression: Expression;
  /** Whether it cannot be null, so that later levels are not considered. */
  readonly certain: boolean;
  /** Whether it is written for this setting alone, so that errors in its value point to it. */
  readonly isWritten?: boolean;
  /** For `bastion`: the settings that its jump hosts may have. */
  readonly jumpHostSettings?: ReadonlySet<string>;
}

/** The jump path that one block sets. Levels are ordered from the innermost outwards. */
export type JumpPathLevel = Readonly<Partial<Record<JumpPathSetting, SettingCandidate>>>;

/** The jump hosts of a login. */
export interface JumpHosts {
  /** The jump hosts as written; undefined if several levels can set them. */
  readonly jumpHosts: readonly Expression[] | undefined;
  /** A tuple of objects, never null. */
  readonly list: Expression;
  readonly names: ReadonlySet<string>;
}

/** The levels that set something, up to the first that cannot be null. */
export function selectRelevantLevels(levels: readonly JumpPathLevel[]): readonly JumpPathLevel[] {
  const nonEmpty = levels.filter((level) => listSetSettings(level).length > 0);
  const end = nonEmpty.findIndex((level) => listSetSettings(level).some((name) => level[name]!.certain));
  return end === -1 ? nonEmpty : nonEmpty.slice(0, end + 1);
}

const listSetSettings = (level: JumpPathLevel): readonly JumpPathSetting[] =>
  jumpPathSettings.filter((name) => level[name] !== undefined);

/** Whether levels set different jump paths, so that only their values show which one counts. */
export const hasMixedJumpPaths = (levels: readonly JumpPathLevel[]): boolean =>
  levels.length > 1 && new Set(levels.flatMap(listSetSettings)).size > 1;

/** `proxy_jump` or `proxy_command`, unless a level nearer sets another jump path; undefined when none sets it. */
export function buildMixedSetting(
  name: JumpPathSetting,
  levels: readonly JumpPathLevel[],
  build: Builder,
): Expression | undefined {
  if (levels.every((level) => level[name] === undefined)) return undefined;
  return buildInnermostValue(name, levels, build.nullValue(), build);
}

export function resolveJumpHosts(levels: readonly JumpPathLevel[], build: Builder): JumpHosts | undefined {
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
    only.certain && second === undefined && !hasMixedJumpPaths(levels)
      ? only.expression
      : buildInnermostValue("bastion", levels, none, build);
  return { jumpHosts: undefined, list, names };
}

function buildInnermostValue(
  name: JumpPathSetting,
  levels: readonly JumpPathLevel[],
  otherwise: Expression,
  build: Builder,
): Expression {
  const isCertain = levels.at(-1)?.[name]?.certain ?? false;
  const probed = buildProbes(name, levels, otherwise, build);
  // An error in a host is reported for the host; here it counts as another host.
  const written = levels.map((level) => level[name]).find((candidate) => candidate?.isWritten);
  const here = written === undefined ? build : buildAt(written.expression);
  return here.call("try", ...probed, ...(isCertain ? [] : [otherwise]));
}

/**
 * One expression for each level, which fails if the level sets nothing. A comparison with null would make
 * a whole jump path sensitive when there is a secret in it.
 */
function buildProbes(
  name: JumpPathSetting,
  levels: readonly JumpPathLevel[],
  otherwise: Expression,
  build: Builder,
): readonly Expression[] {
  return levels.flatMap((level, depth) => {
    const own = level[name];
    // The last level is the only one left, so it needs no test.
    const isLast = depth === levels.length - 1;
    const others = isLast ? [] : listSetSettings(level).filter((other) => other !== name);
    const buildOverrideProbe = (other: JumpPathSetting): Expression =>
      build.index(build.tuple([otherwise, buildProbe(other, level[other]!, build)]), build.number(0));
    return [...(own === undefined ? [] : [buildProbe(name, own, build)]), ...others.map(buildOverrideProbe)];
  });
}

const buildProbe = (
  name: JumpPathSetting,
  { expression, certain }: SettingCandidate,
  build: Builder,
): Expression =>
  certain
    ? expression
    : name === "bastion"
      ? build.forTuple({ valueName: "hop", collection: expression, value: build.path("hop") })
      : build.call("coalesce", expression);

/** The `bastion` blocks, with the settings that may stand in a resource. */
export function buildBastionBlocks({ jumpHosts, list, names }: JumpHosts, build: Builder): readonly Block[] {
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

/** The same as a list of objects, to be handed to a module. */
export const buildBastionList = ({ list, names }: JumpHosts, build: Builder): Expression =>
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

function buildJumpHostSetting(jumpHost: Expression, name: string, build: Builder): Expression {
  const value = build.attributeOf(jumpHost, name);
  return name === "address" ? value : build.call("try", value, build.nullValue());
}

const getObjectEntries = (jumpHost: Expression): readonly (readonly [string, Expression])[] =>
  jumpHost.kind === "object" ? jumpHost.items.map(({ key, value }) => [literalKey(key)!, value]) : [];

/** The number of jump hosts is only known with the value. */
function buildDynamicBastion(list: Expression, settings: readonly string[], build: Builder): Block {
  const jumpHost = build.path("bastion", "value");
  const items = settings.map((name) => build.attribute(name, buildJumpHostSetting(jumpHost, name, build)));
  const block = build.block("dynamic", [build.attribute("for_each", list), build.block("content", items)]);
  const { file, start, end } = block;
  return { ...block, labels: [{ value: "bastion", quoted: true, file, start, end }] };
}

/** The jump hosts' secrets as maps of strings for an entry of `circuit_logins`; empty where there can be none. */
export function buildJumpHostSecretMaps(
  { jumpHosts, list, names }: JumpHosts,
  build: Builder,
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

/** `{ for index, hop in list : "bastion/${index}/password" => try(hop.password, null) }` */
function buildSecretsByIndex(name: string, list: Expression, build: Builder): Expression {
  const [before, after] = jumpHostSecretName(0, name).split("0");
  return build.forObject({
    keyName: "index",
    valueName: "hop",
    collection: list,
    key: build.template(before!, build.path("index"), after!),
    value: build.call("try", build.attributeOf(build.path("hop"), name), build.nullValue()),
  });
}
