/**
 * @module Login secrets of a circuit. They are moved from its resources, whose settings are stored, to the provider's
 * configuration, which is not.
 *
 * A module cannot configure the provider: it uses the entries of the circuit that calls it, and can have no secrets of its own.
 */

import type { Report } from "../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import {
  entryMember,
  entryName,
  entryNameText,
  jumpHostSecrets,
  refusedEntry,
  secretInModule,
  secretSettings,
} from "../../host/login/index.ts";
import type { Expression } from "../../lang/hcl/tree.ts";
import { dependsOnProvider, type LocalValues } from "../check/provider-dependency.ts";
import { findJumpHostSecrets, findJumpHostSettings } from "../declare/bastions.ts";
import type {
  CircuitDeclaration,
  HandlerDeclaration,
  SshDeclaration,
  StepDeclaration,
} from "../declare/declaration.ts";
import { resolveRunOn } from "../declare/run-on.ts";
import { type Builder, buildAt } from "../lower/build.ts";
import { visitExpression } from "../lower/rewrite.ts";
import { createSecretScope, type Scope } from "../lower/scope.ts";
import { hostsLocalName } from "../names.ts";
import type { NormalisedHosts } from "./hosts.ts";
import { buildJumpHostSecretMaps } from "./jump-path.ts";
import { isNullLiteral } from "./literal.ts";
import { circuitHostTarget, type LoginSources, resolveLoginJumpHosts, resolveLoginSetting } from "./login.ts";

type Member = StepDeclaration | HandlerDeclaration;

export interface CircuitSecrets {
  /** Expressions that each give a map of entries. */
  readonly entries: readonly Expression[];
  /**
   * The name of the entry for a login; undefined where it has no secrets.
   *
   * @param member undefined for the circuit's own login, which its facts and its modules use
   */
  entry(
    member: Member | undefined,
    sources: LoginSources,
    scope: Scope,
    build: Builder,
  ): Expression | undefined;
  /** The same for a login on a host outside of the circuit, which must not get the secrets of one inside. */
  sharedEntry(sources: LoginSources, scope: Scope, build: Builder): Expression | undefined;
}

export interface SecretsContext {
  readonly circuit: CircuitDeclaration;
  readonly hosts: NormalisedHosts;
  readonly locals: LocalValues;
  readonly isModule: boolean;
  readonly report: Report;
}

export function planSecrets(context: SecretsContext): CircuitSecrets {
  const { circuit, isModule } = context;
  checkSecretExpressions(context);
  if (isModule || circuit.isCalled) {
    const sharedEntry: CircuitSecrets["sharedEntry"] = (...login) =>
      buildModuleEntryName(...login, context.report);
    return { entries: [], entry: (_member, ...login) => sharedEntry(...login), sharedEntry };
  }
  const inCircuit = mayHaveSecrets(circuit.ssh) && !hasPerHostSecrets(circuit.ssh);
  // Entries by host would depend on what the hosts are computed from, which needs these entries to log in.
  const byHost = !hostsDependOnProvider(context);
  const inHosts =
    byHost &&
    (hostsMayHaveSecrets(context) || (mayHaveSecrets(circuit.ssh) && hasPerHostSecrets(circuit.ssh)));
  const members = [...circuit.steps, ...circuit.handlers].filter(
    (member) =>
      byHost && (mayHaveSecrets(member.ssh) || needsRunOnEntry(member, inCircuit || inHosts, context)),
  );
  const own = new Set<Member>(members);
  return {
    entries: [
      ...(inCircuit ? [buildCircuitEntry(context)] : []),
      ...(inHosts ? [buildHostEntries(context, undefined)] : []),
      ...members.flatMap((member) => [
        ...buildMemberEntry(context, member),
        buildHostEntries(context, member),
      ]),
    ],
    entry(member, _sources, scope, build) {
      const host = scope.hostName(build);
      if (member !== undefined && own.has(member)) return buildEntryName(circuit, host, member, build);
      return inCircuit || inHosts ? buildEntryName(circuit, host, undefined, build) : undefined;
    },
    sharedEntry: (_sources, _scope, build) =>
      inCircuit ? build.string(entryNameText({ circuit: circuit.name })) : undefined,
  };
}

/**
 * The caller's entry, if any. Whether `ssh = var.login` has a secret shows only with its value: the entry then has a name
 * that the provider refuses, under every engine.
 */
function buildModuleEntryName(
  sources: LoginSources,
  scope: Scope,
  build: Builder,
  report: Report,
): Expression | undefined {
  const inheritedEntry = sources.host?.given?.("login", build).expression;
  const secrets = buildSecretsObject(sources, scope, build, report);
  if (secrets.kind === "object" && secrets.items.length === 0) return inheritedEntry;
  const isUnset = build.equal(build.path("secret"), build.nullValue());
  const hasNone = build.call(
    "alltrue",
    build.forTuple({ valueName: "secret", collection: secrets, value: isUnset }),
  );
  return build.conditional(hasNone, inheritedEntry ?? build.nullValue(), build.string(refusedEntry));
}

const buildEntryName = (
  circuit: CircuitDeclaration,
  host: Expression,
  member: Member | undefined,
  build: Builder,
): Expression =>
  build.template(...entryName({ circuit: circuit.name, host, member: member && formatMemberKey(member) }));

const formatMemberKey = (member: Member): string =>
  entryMember("notify" in member ? "step" : "handler", member.name);

/** Whether it runs on another host and either of the hosts has secrets. */
function needsRunOnEntry(
  member: Member,
  circuitHasSecrets: boolean,
  { circuit, hosts }: SecretsContext,
): boolean {
  if (!("runOn" in member) || member.runOn === undefined) return false;
  const scope = createSecretScope({ circuit, where: "the circuit" }, false);
  const other = resolveRunOn(member.runOn, hosts, scope, () => undefined);
  const build = buildAt(member.nameRange);
  const jumpHosts = other.setting("bastion", build);
  return (
    circuitHasSecrets ||
    secretSettings.some((name) => other.setting(name, build) !== undefined) ||
    (jumpHosts !== undefined && jumpHostSecrets.some((name) => jumpHosts.jumpHostSettings?.has(name) ?? true))
  );
}

/** Whether it sets a secret, or may set one: the text does not show what an object has. */
const mayHaveSecrets = (ssh: SshDeclaration | undefined): boolean =>
  ssh?.form === "object"
    ? [...secretSettings, "bastion"].some((name) => ssh.attributes?.has(name) ?? true)
    : findSecretExpressions(ssh).length > 0 ||
      jumpHostSecrets.some((name) => findJumpHostSettings(ssh?.settings.get("bastion")).has(name));

const hostsMayHaveSecrets = ({ hosts }: SecretsContext): boolean =>
  secretSettings.some((name) => hosts.settings.has(name)) ||
  jumpHostSecrets.some((name) => hosts.jumpHostSettings.has(name));

const hostsDependOnProvider = ({ circuit, locals }: SecretsContext): boolean =>
  circuit.hosts !== undefined && dependsOnProvider(circuit.hosts, locals);

const findSecretExpressions = (ssh: SshDeclaration | undefined): readonly Expression[] =>
  ssh?.form !== "block"
    ? []
    : [
        ...secretSettings.flatMap((name) => {
          const value = ssh.settings.get(name);
          return value === undefined || isNullLiteral(value) ? [] : [value];
        }),
        ...findJumpHostSecrets(ssh.settings.get("bastion")),
      ];

/** Whether a circuit's login refers to a host. */
function hasPerHostSecrets(ssh: SshDeclaration | undefined): boolean {
  const expressions = ssh?.form === "object" ? [ssh.object] : findSecretExpressions(ssh);
  let found = false;
  for (const expression of expressions) {
    visitExpression(expression, (node, hidden) => {
      if (node.kind !== "variable" || hidden.has(node.name)) return;
      found ||= node.name === "host" || node.name === "each";
    });
  }
  return found;
}

/** `{ web = { password = … } }` */
function buildCircuitEntry({ circuit, report }: SecretsContext): Expression {
  const build = buildAt(circuit.ssh!.range);
  const scope = createSecretScope({ circuit, where: "the circuit" }, false);
  const sources = { member: undefined, host: undefined, circuit: circuit.ssh };
  return build.object({
    [entryNameText({ circuit: circuit.name })]: buildSecretsObject(sources, scope, build, report),
  });
}

/** `{ "web//MEMBER" = { password = … } }`, where nothing in it depends on the host. */
function buildMemberEntry({ circuit, report }: SecretsContext, member: Member): readonly Expression[] {
  if (member.ssh === undefined || !mayHaveSecrets(member.ssh) || hasPerHostSecrets(member.ssh)) return [];
  const build = buildAt(member.ssh.range);
  const scope = createSecretScope({ circuit, where: `"${member.name}"` }, false);
  const sources = {
    member: member.ssh,
    host: undefined,
    circuit: hasPerHostSecrets(circuit.ssh) ? undefined : circuit.ssh,
  };
  const key = entryNameText({ circuit: circuit.name, member: formatMemberKey(member) });
  return [build.object({ [key]: buildSecretsObject(sources, scope, build, report) })];
}

/** `{ for host in … : "web/${host.name}" => { password = … } }`; with a member `"web/${host.name}/MEMBER"`. */
function buildHostEntries(
  { circuit, hosts, report }: SecretsContext,
  member: Member | undefined,
): Expression {
  const where = member === undefined ? "the circuit" : `"${member.name}"`;
  const ownKeys = member !== undefined && "forEach" in member && member.forEach !== undefined;
  const scope = createSecretScope({ circuit, where }, ownKeys);
  const origin: SourceRange =
    member?.ssh?.range ?? member?.nameRange ?? circuit.ssh?.range ?? circuit.nameRange;
  const build = buildAt(origin);
  const runOn = member !== undefined && "runOn" in member ? member.runOn : undefined;
  // Errors in run_on are reported where the resource is made.
  const host =
    runOn === undefined
      ? circuitHostTarget(hosts, scope.host)
      : resolveRunOn(runOn, hosts, scope, () => undefined);
  const sources = { member: member?.ssh, host, circuit: circuit.ssh };
  return build.forObject({
    valueName: "host",
    collection: build.path("local", hostsLocalName(circuit.name)),
    key: buildEntryName(circuit, scope.hostName(build), member, build),
    value: buildSecretsObject(sources, scope, build, report),
  });
}

function buildSecretsObject(sources: LoginSources, scope: Scope, build: Builder, report: Report): Expression {
  const found: Record<string, Expression> = {};
  for (const name of secretSettings) {
    const value = resolveLoginSetting(name, sources, scope, build, report);
    if (value !== undefined) found[name] = value;
  }
  const own = build.object(found);
  const jumpHosts = resolveLoginJumpHosts(sources, scope, build);
  const jumpHostMaps = jumpHosts === undefined ? [] : buildJumpHostSecretMaps(jumpHosts, build);
  return jumpHostMaps.length === 0 ? own : mergeMaps([own, ...jumpHostMaps], build);
}

/** One object, if all of them are written out. */
function mergeMaps(maps: readonly Expression[], build: Builder): Expression {
  const written = maps.filter((map) => map.kind === "object");
  if (written.length < maps.length) return build.call("merge", ...maps);
  return { ...build.object({}), items: written.flatMap(({ items }) => items) };
}

/** Reports secrets in the text that depend on what they are for, and those that cannot be moved. */
function checkSecretExpressions(context: SecretsContext): void {
  const { circuit, hosts, locals, isModule, report } = context;
  const perHostSecrets = [
    ...(hasPerHostSecrets(circuit.ssh) ? findSecretExpressions(circuit.ssh) : []),
    ...hosts.secrets,
    ...[...circuit.steps, ...circuit.handlers].flatMap((member) => findSecretExpressions(member.ssh)),
  ];
  const sharedSecrets = hasPerHostSecrets(circuit.ssh) ? [] : findSecretExpressions(circuit.ssh);
  for (const secret of [...sharedSecrets, ...perHostSecrets]) {
    if (isModule || circuit.isCalled) report(secretInModule({ range: secret }));
    else if (dependsOnProvider(secret, locals)) report(secretFromProviderError(secret));
    else if (perHostSecrets.includes(secret) && hostsDependOnProvider(context))
      report(secretForComputedHostsError(secret));
  }
}

const secretFromProviderError = (secret: Expression): Diagnostic =>
  errorDiagnostic(
    "login-secret-from-provider",
    "A login secret cannot come from a Conn3x resource or function",
    "Login secrets become part of the provider configuration, which all Conn3x resources and functions depend on, so this would create a dependency cycle. Use a variable, a file or a resource of another provider instead.",
    { range: secret },
  );

const secretForComputedHostsError = (secret: Expression): Diagnostic =>
  errorDiagnostic(
    "login-secret-for-computed-hosts",
    "Computed hosts cannot have per-host login secrets",
    "These hosts come from a Conn3x resource or function, which depends on the provider configuration. Per-host secrets become part of that configuration, so this would create a dependency cycle. Set one secret for the whole circuit, or define the hosts without that resource or function.",
    { range: secret },
  );
