/**
 * @module Describes the current hosts of a circuit for the provider configuration. OpenTofu refreshes and destroys an
 * instance without its configuration, so this is the provider's only source for new file paths and for removed hosts.
 */

import { entryNameSegments, loginFileSettings } from "../../host/login/index.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { isStaticExpression } from "../check/provider-dependency.ts";
import type { SshDeclaration } from "../declare/declaration.ts";
import { hostsLocalName } from "../generated-names.ts";
import { createSecretScope } from "../lower/scope.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import { buildCircuitGroups } from "./circuit-groups.ts";
import { deriveHostNames, type HostNameScope } from "./host-names.ts";
import { literalString } from "./literal-expressions.ts";
import type { SshSecretsContext } from "./secrets.ts";
import { circuitHostTarget, resolveLoginSetting, type SshSettingSources } from "./ssh-block.ts";

type CircuitContext = Omit<SshSecretsContext, "report"> & HostNameScope;

/** The maps that one circuit adds to the provider configuration. */
export interface CurrentHostSettings {
  /** The maps for `circuit_files`, which have keys such as `web` and `web/web1`. */
  readonly files: readonly Expression[];
  /** The map for `circuit_hosts`. It is missing for a circuit in a module. */
  readonly addresses?: Expression;
  /** Whether the provider's configuration lists the host names. If not, the entry in `circuit_hosts` is null. */
  readonly listsHosts?: boolean;
  /** Whether the engine can only plan the steps after a resource, data source or module that `hosts` refers to. */
  readonly awaitsHosts?: boolean;
  /** The map for `circuit_rollouts`, if the circuit has a `rollout` block. */
  readonly rollout?: Expression | undefined;
  /** The entries of `circuit_groups`. */
  readonly groups?: ReturnType<typeof buildCircuitGroups>;
}

/** Builds the maps of a circuit. Values that depend on a resource are left out. */
export function describeCurrentHosts(context: CircuitContext): CurrentHostSettings {
  const { circuit, hosts, locals, isModule } = context;
  if (isModule || circuit.isCalled || circuit.hosts === undefined) return { files: [] };
  const build = buildAt(circuit.nameRange);
  const hasStaticHosts = isStaticExpression(circuit.hosts, locals);
  const paths = listPathExpressions(circuit.ssh);
  const isShared = paths.every((path) => isStaticExpression(path, locals));
  const differsByHost = !isShared || loginFileSettings.some((name) => hosts.settings.has(name));
  const isPerHost =
    differsByHost && hasStaticHosts && paths.every((path) => isStaticExpression(path, locals, ["host"]));
  const files = [
    ...(isShared && paths.length > 0
      ? [build.object({ [circuit.name]: buildPaths(context, undefined) })]
      : []),
    ...(isPerHost ? [buildHostEntries(context)] : []),
  ];
  const listed = buildHostList(circuit.hosts, context);
  const addresses = build.object({ [circuit.name]: listed ?? build.nullValue() });
  const groups = buildCircuitGroups(circuit, hosts, locals);
  return {
    files,
    addresses,
    listsHosts: listed !== undefined,
    awaitsHosts: !isListed(circuit.hosts, locals),
    rollout: describeRollout(context),
    groups,
  };
}

/** Builds the size of the first batch, and the number of hosts that a percentage refers to. */
function describeRollout(context: CircuitContext): Expression | undefined {
  const { circuit, locals } = context;
  if (circuit.fleet.rollout === undefined) return undefined;
  const { batch } = circuit.fleet.rollout;
  const build = buildAt(circuit.nameRange);
  if (!batch || !isStaticExpression(batch, locals)) return build.object({ [circuit.name]: build.object({}) });
  const isSize = batch.kind === "number" || literalString(batch) !== undefined;
  const sizes = build.call("flatten", build.tuple([batch]));
  const hosts = build.path("local", hostsLocalName(circuit.name));
  const counted = isListed(circuit.hosts!, locals) ? hosts : deriveHostNames(circuit.hosts!, context);
  return build.object({
    [circuit.name]: build.object({
      batch: isSize ? batch : build.call("try", build.index(sizes, build.number(0)), build.nullValue()),
      ...(counted && { hosts: build.call("length", counted) }),
    }),
  });
}

/** The second provider configuration serves Conn3x's own functions, such as inventories. */
const isListed = (hosts: Expression, locals: CircuitContext["locals"]): boolean =>
  isStaticExpression(hosts, locals, [], (name) => name.startsWith("provider::conn3x::"));

/** Builds a map from the host names to their addresses, or to null if only the names are available to the provider. */
function buildHostList(hosts: Expression, context: CircuitContext): Expression | undefined {
  const { circuit, locals } = context;
  if (!isListed(hosts, locals))
    return circuit.fleet.forgetsRemovedHosts ? deriveHostNames(hosts, context) : undefined;
  const build = buildAt(circuit.nameRange);
  return build.forObject({
    valueName: "host",
    collection: build.path("local", hostsLocalName(circuit.name)),
    key: build.path("host", "name"),
    value: build.path("host", "address"),
  });
}

function listPathExpressions(ssh: SshDeclaration | undefined): readonly Expression[] {
  if (ssh?.form !== "object") return loginFileSettings.flatMap((name) => ssh?.settings.get(name) ?? []);
  return loginFileSettings.some((name) => ssh.attributes?.has(name) ?? true) ? [ssh.object] : [];
}

function buildHostEntries(context: CircuitContext): Expression {
  const { circuit, hosts } = context;
  const build = buildAt(circuit.nameRange);
  const host = build.path("host");
  return build.forObject({
    valueName: "host",
    collection: build.path("local", hostsLocalName(circuit.name)),
    key: build.template(
      ...entryNameSegments({ circuit: circuit.name, host: build.attributeOf(host, "name") }),
    ),
    value: buildPaths(
      context,
      circuitHostTarget(hosts, () => host),
    ),
  });
}

function buildPaths({ circuit }: CircuitContext, host: SshSettingSources["host"]): Expression {
  const build = buildAt(circuit.ssh?.range ?? circuit.nameRange);
  const scope = createSecretScope({ circuit, where: "the circuit" }, false);
  const sources = { member: undefined, host, circuit: circuit.ssh };
  // Errors in these expressions are reported when the steps are compiled.
  const paths = loginFileSettings.flatMap((name) => {
    const path = resolveLoginSetting(name, sources, scope, build, () => undefined);
    return path === undefined ? [] : [[name, path] as const];
  });
  return build.object(Object.fromEntries(paths));
}
