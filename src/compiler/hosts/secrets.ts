/**
 * @module Moves SSH secrets, such as passwords, from the generated resources to the provider configuration, so that
 * they are not stored in the state.
 * A child module cannot configure the provider, so it inherits its caller's SSH secrets and cannot define its own.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import {
  entryMember,
  entryNameSegments,
  formatEntryName,
  jumpHostSecrets,
  moduleForgetsMarker,
  moduleRolloutMarker,
  moduleSecretMarker,
  secretInModuleError,
  secretSettings,
} from "../../host/login/index.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { dependsOnProvider, type LocalValues } from "../check/provider-dependency.ts";
import { findJumpHostSecrets, findJumpHostSettings } from "../declare/bastions.ts";
import type {
  CircuitDeclaration,
  HandlerDeclaration,
  SshDeclaration,
  StepDeclaration,
} from "../declare/declaration.ts";
import { listMaintenanceActions } from "../declare/declaration.ts";
import { resolveRunOn } from "../declare/run-on.ts";
import { hostsLocalName } from "../generated-names.ts";
import { visitExpression } from "../lower/rewrite-expression.ts";
import { type CircuitNameScope, createSecretScope } from "../lower/scope.ts";
import { buildAt, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import type { NormalisedHosts } from "./hosts.ts";
import { isNullLiteral } from "./literal-expressions.ts";
import {
  circuitHostTarget,
  resolveLoginJumpHosts,
  resolveLoginSetting,
  type SshSettingSources,
} from "./ssh-block.ts";
import { buildJumpHostSecretMaps } from "./ssh-proxy-settings.ts";

type StepOrHandler = StepDeclaration | HandlerDeclaration;

/** The SSH secrets of one `circuit` block, as entries for the provider's `circuit_logins` map. */
export interface CircuitSshSecrets {
  /** Expressions for the provider's `circuit_logins` setting. Each evaluates to a map of SSH secrets by entry name. */
  readonly entries: readonly Expression[];
  /**
   * Builds the key under which a connection's SSH secrets are stored in the provider's `circuit_logins` map. Returns
   * undefined if the connection does not use secrets.
   * @param member the step or handler that connects, or undefined for fact gathering and module calls
   */
  entry(
    member: StepOrHandler | undefined,
    sources: SshSettingSources,
    scope: CircuitNameScope,
    build: SyntaxNodeBuilder,
  ): Expression | undefined;
  /**
   * Builds the key of the SSH secrets that all hosts share. It is used when `run_on` delegates a step to a machine
   * outside the `hosts` list, which must not receive another host's secrets.
   */
  sharedEntry(
    sources: SshSettingSources,
    scope: CircuitNameScope,
    build: SyntaxNodeBuilder,
  ): Expression | undefined;
}

export interface SshSecretsContext {
  readonly circuit: CircuitDeclaration;
  readonly hosts: NormalisedHosts;
  readonly locals: LocalValues;
  readonly isModule: boolean;
  /** Whether every login must name its circuit and host, because of a `rollout` or an `on_host_removed = "forget"`. */
  readonly namesHosts?: boolean;
  /** Checks whether a step or handler takes its whole login, including the secrets, from the host that `run_on` names. */
  readonly usesTargetLogin?: (member: StepOrHandler) => boolean;
  readonly report: DiagnosticCallback;
}

/**
 * Collects the SSH secrets of a `circuit` block for the provider's `circuit_logins` map, and reports any secret that
 * cannot be moved there.
 */
export function planSecrets(context: SshSecretsContext): CircuitSshSecrets {
  const { circuit, isModule } = context;
  checkSecretExpressions(context);
  if (isModule || circuit.isCalled) {
    return {
      entries: [],
      entry: (_member, ...login) =>
        buildModuleEntryName(...login, context, circuit.fleet.rollout !== undefined),
      sharedEntry: (...login) => buildModuleEntryName(...login, context, false),
    };
  }
  const inCircuit = mayHaveSecrets(circuit.ssh) && !hasPerHostSecrets(circuit.ssh);
  // If the host list is computed from a Conn3x resource, per-host secrets would create a dependency cycle. The provider
  // configuration would depend on a resource that needs the provider.
  const byHost = !hostsDependOnProvider(context);
  const inHosts =
    byHost &&
    (hostsMayHaveSecrets(context) || (mayHaveSecrets(circuit.ssh) && hasPerHostSecrets(circuit.ssh)));
  const members = [...circuit.steps, ...circuit.handlers, ...listMaintenanceActions(circuit)].filter(
    (member) =>
      byHost &&
      !context.usesTargetLogin?.(member) &&
      (mayHaveSecrets(member.ssh) || needsRunOnEntry(member, inCircuit || inHosts, context)),
  );
  const own = new Set<StepOrHandler>(members);
  // The provider needs the key to recognise a removed or replaced host. Without an entry, it would report that secrets are missing.
  const isKeyOnly = (context.namesHosts || mayHaveHostId(context)) && !inCircuit && !inHosts;
  const build = buildAt(circuit.nameRange);
  return {
    entries: [
      ...(isKeyOnly ? [build.object({ [circuit.name]: build.object({}) })] : []),
      ...(inCircuit ? [buildCircuitEntry(context)] : []),
      ...(inHosts ? [buildHostEntries(context, undefined)] : []),
      ...members.flatMap((member) => [
        ...buildMemberEntry(context, member),
        buildHostEntries(context, member),
      ]),
    ],
    entry(member, _sources, scope, build) {
      const host = scope.hostName(build);
      // A delegated step runs on another machine, whose host_id must not be mistaken for that of the host.
      const isDelegated =
        isKeyOnly && member !== undefined && "runOn" in member && member.runOn !== undefined;
      if (member !== undefined && (own.has(member) || isDelegated))
        return buildEntryName(circuit, host, member, build);
      return inCircuit || inHosts || isKeyOnly ? buildEntryName(circuit, host, undefined, build) : undefined;
    },
    sharedEntry: (_sources, _scope, build) =>
      inCircuit ? build.string(formatEntryName({ circuit: circuit.name })) : undefined,
  };
}

/**
 * Builds the key that a child module uses to look up its caller's SSH secrets in the provider's `circuit_logins` map.
 * A module must not set its own SSH secrets, but `ssh = var.login` cannot be checked at compile time. If that value
 * contains a secret, the expression evaluates to a marker that the provider rejects.
 */
function buildModuleEntryName(
  sources: SshSettingSources,
  scope: CircuitNameScope,
  build: SyntaxNodeBuilder,
  { circuit, report }: SshSecretsContext,
  hasRollout: boolean,
): Expression | undefined {
  const marker = circuit.fleet.forgetsRemovedHosts ? moduleForgetsMarker : undefined;
  const inheritedEntry =
    sources.host?.inheritedSetting?.("login", build).expression ??
    (hasRollout
      ? build.template(`${marker ?? moduleRolloutMarker} ${circuit.name}/`, scope.hostName(build))
      : marker === undefined
        ? undefined
        : build.string(marker));
  const secrets = buildSecretsObject(sources, scope, build, report);
  if (secrets.kind === "object" && secrets.items.length === 0) return inheritedEntry;
  const isUnset = build.equal(build.path("secret"), build.nullValue());
  const hasNone = build.call(
    "alltrue",
    build.forTuple({ valueName: "secret", collection: secrets, value: isUnset }),
  );
  return build.conditional(hasNone, inheritedEntry ?? build.nullValue(), build.string(moduleSecretMarker));
}

const buildEntryName = (
  circuit: CircuitDeclaration,
  host: Expression,
  member: StepOrHandler | undefined,
  build: SyntaxNodeBuilder,
): Expression =>
  build.template(
    ...entryNameSegments({ circuit: circuit.name, host, member: member && formatMemberKey(member) }),
  );

const formatMemberKey = (member: StepOrHandler): string =>
  entryMember("notify" in member ? "step" : "handler", member.name);

/**
 * Checks whether a step that is delegated with `run_on` needs a separate set of SSH secrets in the provider
 * configuration. This is the case if the enclosing `circuit` block or the target host may define secrets.
 */
function needsRunOnEntry(
  member: StepOrHandler,
  circuitHasSecrets: boolean,
  { circuit, hosts }: SshSecretsContext,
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

/**
 * Checks whether SSH settings may contain a secret such as a password. Returns true for an object whose attributes are
 * not known at compile time.
 */
export const mayHaveSecrets = (ssh: SshDeclaration | undefined): boolean =>
  ssh?.form === "object"
    ? [...secretSettings, "bastion"].some((name) => ssh.attributes?.has(name) ?? true)
    : findSecretExpressions(ssh).length > 0 ||
      jumpHostSecrets.some((name) => findJumpHostSettings(ssh?.settings.get("bastion")).has(name));

/** Checks whether a circuit sets `host_id`. Hosts from a provider function, such as an inventory, never have one. */
const mayHaveHostId = (context: SshSecretsContext): boolean =>
  (context.hosts.settings.has("host_id") && !hostsDependOnProvider(context)) ||
  (context.circuit.ssh?.form === "block" && context.circuit.ssh.settings.has("host_id"));

const hostsMayHaveSecrets = ({ hosts }: SshSecretsContext): boolean =>
  secretSettings.some((name) => hosts.settings.has(name)) ||
  jumpHostSecrets.some((name) => hosts.jumpHostSettings.has(name));

const hostsDependOnProvider = ({ circuit, locals }: SshSecretsContext): boolean =>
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

/** Checks whether SSH secrets may differ between hosts because their expressions refer to `host` or `each`. */
function hasPerHostSecrets(ssh: SshDeclaration | undefined): boolean {
  const expressions = ssh?.form === "object" ? [ssh.object] : findSecretExpressions(ssh);
  let found = false;
  for (const expression of expressions) {
    visitExpression(expression, (node, bound) => {
      if (node.kind !== "variable" || bound.has(node.name)) return;
      found ||= node.name === "host" || node.name === "each";
    });
  }
  return found;
}

/**
 * Builds the provider's `circuit_logins` entry for SSH secrets that all hosts share, such as
 * `{ web = { password = … } }`.
 */
function buildCircuitEntry({ circuit, report }: SshSecretsContext): Expression {
  const build = buildAt(circuit.ssh!.range);
  const scope = createSecretScope({ circuit, where: "the circuit" }, false);
  const sources = { member: undefined, host: undefined, circuit: circuit.ssh };
  return build.object({
    [formatEntryName({ circuit: circuit.name })]: buildSecretsObject(sources, scope, build, report),
  });
}

/**
 * Builds the `circuit_logins` entry for a step or handler whose SSH secrets are the same on every host, such as
 * `{ "web//NAME" = { password = … } }`.
 */
function buildMemberEntry(
  { circuit, report }: SshSecretsContext,
  member: StepOrHandler,
): readonly Expression[] {
  if (member.ssh === undefined || !mayHaveSecrets(member.ssh) || hasPerHostSecrets(member.ssh)) return [];
  const build = buildAt(member.ssh.range);
  const scope = createSecretScope({ circuit, where: `"${member.name}"` }, false);
  const sources = {
    member: member.ssh,
    host: undefined,
    circuit: hasPerHostSecrets(circuit.ssh) ? undefined : circuit.ssh,
  };
  const key = formatEntryName({ circuit: circuit.name, member: formatMemberKey(member) });
  return [build.object({ [key]: buildSecretsObject(sources, scope, build, report) })];
}

/**
 * Builds a map with the SSH secrets of each host, for the provider's `circuit_logins` setting. Keys look like
 * `web/web1`, with an extra segment if the secrets are specific to a step or handler.
 */
function buildHostEntries(
  { circuit, hosts, report }: SshSecretsContext,
  member: StepOrHandler | undefined,
): Expression {
  const where = member === undefined ? "the circuit" : `"${member.name}"`;
  const ownKeys = member !== undefined && "forEach" in member && member.forEach !== undefined;
  const scope = createSecretScope({ circuit, where }, ownKeys);
  const origin: SourceRange =
    member?.ssh?.range ?? member?.nameRange ?? circuit.ssh?.range ?? circuit.nameRange;
  const build = buildAt(origin);
  const runOn = member !== undefined && "runOn" in member ? member.runOn : undefined;
  // Ignore errors in run_on here, because they are reported when the step is compiled.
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

function buildSecretsObject(
  sources: SshSettingSources,
  scope: CircuitNameScope,
  build: SyntaxNodeBuilder,
  report: DiagnosticCallback,
): Expression {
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

/** Merges maps into one object literal if they are all object literals, and into a `merge` call otherwise. */
function mergeMaps(maps: readonly Expression[], build: SyntaxNodeBuilder): Expression {
  const written = maps.filter((map) => map.kind === "object");
  if (written.length < maps.length) return build.call("merge", ...maps);
  return { ...build.object({}), items: written.flatMap(({ items }) => items) };
}

/**
 * Reports SSH secrets that cannot be moved to the provider configuration. This applies to secrets inside a module, and
 * to secrets that would create a dependency cycle.
 */
function checkSecretExpressions(context: SshSecretsContext): void {
  const { circuit, hosts, locals, isModule, report } = context;
  const perHostSecrets = [
    ...(hasPerHostSecrets(circuit.ssh) ? findSecretExpressions(circuit.ssh) : []),
    ...hosts.secrets,
    ...[...circuit.steps, ...circuit.handlers, ...listMaintenanceActions(circuit)].flatMap((member) =>
      findSecretExpressions(member.ssh),
    ),
  ];
  const sharedSecrets = hasPerHostSecrets(circuit.ssh) ? [] : findSecretExpressions(circuit.ssh);
  for (const secret of [...sharedSecrets, ...perHostSecrets]) {
    if (isModule || circuit.isCalled) report(secretInModuleError({ range: secret }));
    else if (dependsOnProvider(secret, locals)) report(secretFromProviderError(secret));
    else if (perHostSecrets.includes(secret) && hostsDependOnProvider(context))
      report(secretForComputedHostsError(secret));
  }
}

const secretFromProviderError = (secret: Expression): Diagnostic =>
  errorDiagnostic(
    "login-secret-from-provider",
    "A login secret cannot come from a Conn3x resource or function",
    "Login secrets become part of the provider configuration, which all Conn3x resources and functions depend on, so this would create a dependency cycle. Use a variable, a file or a resource of another provider instead. Ephemeral resources and the functions that decrypt files are also allowed.",
    { range: secret },
  );

const secretForComputedHostsError = (secret: Expression): Diagnostic =>
  errorDiagnostic(
    "login-secret-for-computed-hosts",
    "Computed hosts cannot have per-host login secrets",
    "These hosts come from a Conn3x resource or function, which depends on the provider configuration. Per-host secrets become part of that configuration, so this would create a dependency cycle. Set one secret for the whole circuit, or define the hosts without that resource or function.",
    { range: secret },
  );
