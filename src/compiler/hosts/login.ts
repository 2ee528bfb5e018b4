/**
 * @module The `ssh` block of a compiled resource.
 *
 * Each setting on its own comes from the innermost block that sets it: the step or handler, the host, the circuit.
 * In a called circuit the login that the caller hands over comes after these.
 * What none of them sets is left out, and the provider's defaults apply.
 */

import type { Report } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import {
  isJumpPathSetting,
  type JumpPathSetting,
  jumpPathSettings,
  plainSettings,
} from "../../host/login/index.ts";
import type { Block, Expression } from "../../lang/hcl/tree.ts";
import { findJumpHostSettings } from "../declare/bastions.ts";
import type { SshDeclaration } from "../declare/declaration.ts";
import { type Builder, buildAt } from "../lower/build.ts";
import { resolveExpression } from "../lower/resolve.ts";
import { createCircuitScope, type Scope } from "../lower/scope.ts";
import type { NormalisedHosts } from "./hosts.ts";
import {
  buildBastionBlocks,
  buildBastionList,
  buildMixedSetting,
  hasMixedJumpPaths,
  type JumpHosts,
  type JumpPathLevel,
  resolveJumpHosts,
  type SettingCandidate,
  selectRelevantLevels,
} from "./jump-path.ts";
import { isNeverNull, isNullLiteral } from "./literal.ts";

export interface LoginSources {
  readonly member: SshDeclaration | undefined;
  /** Undefined for settings that are the same for all hosts. */
  readonly host: LoginTarget | undefined;
  readonly circuit: SshDeclaration | undefined;
}

/** The host that is logged in to. */
export interface LoginTarget {
  readonly address: (build: Builder) => Expression;
  /** What the host itself sets for a setting. */
  readonly setting: (name: string, build: Builder) => SettingCandidate | undefined;
  /** What the calling circuit hands over for a setting that is no secret, and for `login`. Absent where there is none. */
  readonly given?: (name: string, build: Builder) => SettingCandidate;
}

/**
 * @param entry name of the entry of `circuit_logins` with the secrets
 * @param origin gives the block its range
 * @param report receives errors in the member's own settings; {@link checkCircuitLogin} checks the circuit's, once
 */
export function buildLoginBlock(
  sources: LoginSources,
  entry: Expression | undefined,
  scope: Scope,
  origin: SourceRange,
  report: Report,
): Block {
  const build = buildAt(origin);
  const address = sources.host?.address(build) ?? build.nullValue();
  const { settings, jumpHosts } = resolveNonSecretLogin(sources, entry, scope, build, report);
  return build.block("ssh", [
    ...Object.entries({ address, ...settings }).map(([name, value]) => build.attribute(name, value)),
    ...(jumpHosts === undefined ? [] : buildBastionBlocks(jumpHosts, build)),
  ]);
}

/** A circuit's login without the address as an object, to be handed to a module. */
export function buildLoginObject(
  sources: LoginSources,
  entry: Expression | undefined,
  scope: Scope,
  build: Builder,
): Expression {
  const { settings, jumpHosts } = resolveNonSecretLogin(sources, entry, scope, build, () => undefined);
  return build.object({ ...settings, ...(jumpHosts && { bastion: buildBastionList(jumpHosts, build) }) });
}

/** What may be stored of a login. */
function resolveNonSecretLogin(
  sources: LoginSources,
  entry: Expression | undefined,
  scope: Scope,
  build: Builder,
  report: Report,
) {
  const settings: Record<string, Expression> = {};
  const levels = selectRelevantLevels(collectJumpPathLevels(sources, scope, build, report));
  const resolveJumpPathSetting = (name: JumpPathSetting) =>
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
  name: JumpPathSetting,
  levels: readonly JumpPathLevel[],
): readonly SettingCandidate[] => levels.flatMap((level) => level[name] ?? []);

/** The jump hosts; undefined when no block can name any. */
export function resolveLoginJumpHosts(
  sources: LoginSources,
  scope: Scope,
  build: Builder,
): JumpHosts | undefined {
  // Errors in it are reported where the resources are made.
  return resolveJumpHosts(
    selectRelevantLevels(collectJumpPathLevels(sources, scope, build, () => undefined)),
    build,
  );
}

function collectJumpPathLevels(
  { member, host, circuit }: LoginSources,
  scope: Scope,
  build: Builder,
  report: Report,
): readonly JumpPathLevel[] {
  const level = (candidate: (name: JumpPathSetting) => SettingCandidate | undefined): JumpPathLevel =>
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
    level((name) => host?.given?.(name, build)),
  ];
}

/** One setting from the innermost block that sets it; undefined when none does. */
export function resolveLoginSetting(
  name: string,
  { member, host, circuit }: LoginSources,
  scope: Scope,
  build: Builder,
  report: Report,
): Expression | undefined {
  const candidates = [
    getDeclaredSetting(member, name, scope, report),
    host?.setting(name, build),
    getDeclaredSetting(circuit, name, createCircuitScope(scope), () => undefined),
    plainSettings.includes(name) ? host?.given?.(name, build) : undefined,
  ];
  return buildFirstNonNull(
    candidates.filter((candidate) => candidate !== undefined),
    build,
  );
}

/** Reports references in a circuit's own login settings that are not valid there. */
export function checkCircuitLogin(ssh: SshDeclaration | undefined, scope: Scope, report: Report): void {
  if (ssh === undefined) return;
  const expressions =
    ssh.form === "object"
      ? [ssh.object]
      : [...ssh.settings].flatMap(([name, value]) => (plainSettings.includes(name) ? [value] : []));
  for (const expression of expressions) resolveExpression(expression, createCircuitScope(scope), report);
}

function getDeclaredSetting(
  ssh: SshDeclaration | undefined,
  name: string,
  scope: Scope,
  report: Report,
): SettingCandidate | undefined {
  if (ssh === undefined) return undefined;
  if (ssh.form === "object") {
    const build = buildAt(ssh.object);
    if (ssh.attributes?.has(name) === false) return undefined;
    const object = resolveExpression(ssh.object, scope, report);
    return {
      expression: build.call("try", build.attributeOf(object, name), build.nullValue()),
      certain: false,
    };
  }
  const expression = ssh.settings.get(name);
  if (expression === undefined || isNullLiteral(expression)) return undefined;
  return {
    expression: resolveExpression(expression, scope, report),
    certain: isNeverNull(expression),
    isWritten: true,
    jumpHostSettings: findJumpHostSettings(expression),
  };
}

/** The login of one of the circuit's hosts. @param host gives the host as an expression */
export const circuitHostTarget = (
  hosts: NormalisedHosts,
  host: (build: Builder) => Expression,
): LoginTarget => ({
  address: (build) => build.attributeOf(host(build), "address"),
  setting: (name, build) =>
    hosts.settings.has(name)
      ? {
          expression: build.attributeOf(host(build), name),
          certain: hosts.certain.has(name),
          jumpHostSettings: hosts.jumpHostSettings,
        }
      : undefined,
  ...(hosts.areGiven && {
    given: (name, build) => ({
      expression: build.attributeOf(build.attributeOf(host(build), "ssh"), name),
      certain: name === "bastion",
      jumpHostSettings: hosts.jumpHostSettings,
    }),
  }),
});

/** What a host outside of the circuit starts from: it sets nothing yet. @param host the one that the instance is for */
export const externalHostTarget = (
  hosts: NormalisedHosts,
  host: (build: Builder) => Expression,
): LoginTarget => ({
  address: (build) => build.broken(),
  setting: () => undefined,
  ...(hosts.areGiven && {
    given: (name, build) => ({
      expression: build.call(
        "try",
        build.attributeOf(build.attributeOf(host(build), "circuit_ssh"), name),
        build.nullValue(),
      ),
      certain: false,
      jumpHostSettings: hosts.jumpHostSettings,
    }),
  }),
});

/** The first that is not null; null when all are. */
function buildFirstNonNull(candidates: readonly SettingCandidate[], build: Builder): Expression | undefined {
  const end = candidates.findIndex((candidate) => candidate.certain);
  const relevant = end === -1 ? candidates : candidates.slice(0, end + 1);
  const [first, second] = relevant;
  if (second === undefined) return first?.expression;
  // An error in a host is reported for the host; here it counts as another host.
  const written = relevant.find(({ isWritten }) => isWritten)?.expression;
  const here = written === undefined ? build : buildAt(written);
  const chosen = here.call("coalesce", ...relevant.map((candidate) => candidate.expression));
  return end === -1 ? here.call("try", chosen, here.nullValue()) : chosen;
}
