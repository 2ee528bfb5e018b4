/**
 * @module Adds arguments for the circuits to the provider configuration. They keep SSH secrets out of the state, and
 * they describe the current hosts, which OpenTofu does not pass to a refresh or a destroy.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { allCircuitsKey, excludeHostsName } from "../../host/login/index.ts";
import { type Attribute, type Block, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { findGrantFormat } from "../../resources/framework/sensitive-paths.ts";
import type { DeclaredObjects } from "../check/references.ts";
import type { KindRegistry } from "../declare/declaration.ts";
import type { Configuration, ModuleCall, Resource } from "../model.ts";
import { collectConfigurations } from "../source/collect-configurations.ts";
import type { CircuitCompileResult } from "./circuit.ts";
import { buildCredentialMaps } from "./credentials/step-credentials.ts";
import { buildSecretSettings } from "./secret-settings.ts";
import { buildHostChangeSettings } from "./step-addresses.ts";
import { buildAt } from "./syntax-builder.ts";
import { buildListedNames } from "./target-instances.ts";

/**
 * Builds the provider's `maintenance_actions` and its arguments that start with `circuit_`, omitting the empty ones.
 *
 * The maintenance actions and credentials of a child module are listed by the root module.
 */
export function buildProviderSettings(
  circuits: readonly CircuitCompileResult[],
  declared: DeclaredObjects,
  providers: readonly Block[],
  { kinds, isModule = false }: { readonly kinds: KindRegistry; readonly isModule?: boolean },
): readonly Attribute[] {
  const hosts = circuits.flatMap(({ current }) => current.addresses ?? []);
  const hasOnlyCircuits =
    declared.resources.every(({ origin, type }) => origin !== undefined || !type.startsWith("conn3x_")) &&
    declared.modules.size === circuits.flatMap(({ calls }) => calls).length;
  const coversAll = hasOnlyCircuits && hosts.length === circuits.length;
  const forgetting = circuits.filter(
    ({ circuit, current }) => circuit.forgetsRemovedHosts && current.addresses,
  );
  const hostChanges = isModule
    ? []
    : buildHostChangeSettings(
        circuits.map(({ circuit }) => circuit),
        declared,
      );
  const awaiting = isModule ? undefined : findAwaitingSteps(circuits, declared);
  // A circuit without steps has no instances from which the provider could learn its hosts.
  const listsHosts =
    hosts.length > 0 &&
    (forgetting.length > 0 ||
      hostChanges.length > 0 ||
      (awaiting !== undefined && circuits.some(({ current }) => !current.awaitsHosts)) ||
      providers.some(({ body }) => findAttribute(body, excludeHostsName)) ||
      hasRevocableAccess(declared, kinds) ||
      circuits.some(({ circuit }) => !circuit.isCalled && circuit.sequence.length === 0));
  const groups = [...new Map(circuits.flatMap(({ current }) => current.groups ?? []))].map(([key, map]) =>
    buildAt(map).object({ [key]: map }),
  );
  return [
    ...buildMergedMap(
      "circuit_logins",
      circuits.flatMap(({ logins }) => logins),
    ),
    ...buildMergedMap(
      "circuit_files",
      circuits.flatMap(({ current }) => current.files),
    ),
    ...(listsHosts
      ? buildMergedMap("circuit_hosts", coversAll ? [...hosts, buildAllCircuits(hosts[0]!)] : hosts)
      : []),
    ...buildMergedMap(
      "circuit_rollouts",
      circuits.flatMap(({ current }) => current.rollout ?? []),
    ),
    ...(awaiting
      ? [buildAt(awaiting).attribute("circuit_awaits_hosts", buildAt(awaiting).keyword(true))]
      : []),
    ...hostChanges,
    ...(forgetting.length === 0 ? [] : [buildForgettingCircuits(forgetting)]),
    ...buildMergedMap("circuit_groups", groups),
    ...(isModule ? [] : buildActionList(circuits, declared)),
    ...(isModule || circuits.some(({ circuit }) => circuit.isCalled)
      ? []
      : buildSecretSettings(declared, kinds)),
    ...(isModule ? [] : buildMergedMap("circuit_credentials", buildCredentialMaps(declared, kinds))),
  ];
}

/**
 * Builds the provider's `applying` for a root module that has circuits. It is only for the generated files, because the
 * embedded engine does not evaluate `terraform.applying`.
 */
export function buildApplyingSetting(
  circuits: readonly CircuitCompileResult[],
  declared: DeclaredObjects,
): readonly Attribute[] {
  if (circuits.some(({ circuit }) => circuit.isCalled)) return [];
  const origin = circuits[0]?.circuit ?? declared.modules.values().find(callsSteps);
  if (origin === undefined) return [];
  const build = buildAt(origin.range);
  return [build.attribute("applying", build.path("terraform", "applying"))];
}

/** Returns the range of a circuit or module call whose steps may have to wait for the objects of another provider. */
function findAwaitingSteps(
  circuits: readonly CircuitCompileResult[],
  { modules, unsupportedBlocks }: DeclaredObjects,
): SourceRange | undefined {
  if (circuits.some(({ circuit }) => circuit.isCalled)) return undefined;
  const awaiting = circuits.find(
    ({ circuit, current }) => current.awaitsHosts && circuit.sequence.length > 0,
  );
  if (awaiting !== undefined) return awaiting.circuit.range;
  const usesOtherProviders = unsupportedBlocks.some(({ block }) =>
    /^(?:resource|data|module)$/.test(block.type),
  );
  if (!usesOtherProviders) return undefined;
  const inCircuits = new Set(circuits.flatMap(({ calls }) => calls).map(({ name }) => name));
  return modules.values().find((call) => !inCircuits.has(call.name) && callsSteps(call))?.range;
}

const callsSteps = ({ configuration }: ModuleCall): boolean =>
  configuration !== undefined &&
  collectConfigurations(configuration).some(({ circuits }) =>
    circuits.some(({ sequence }) => sequence.length > 0),
  );

const hasRevocableAccess = (
  { resources, modules }: Pick<Configuration, "resources" | "modules">,
  kinds: KindRegistry,
): boolean =>
  resources.some((one) => kinds.get(one.type)?.removal?.revokes !== undefined || namesGrantFile(one)) ||
  [...modules.values()].some(
    ({ configuration }) => configuration && hasRevocableAccess(configuration, kinds),
  );

/** Checks whether the literal parts of a resource's path show that it is a file with grants, or a directory of such files. */
function namesGrantFile({ body }: Resource): boolean {
  const expression = findAttribute(body, "path")?.expression;
  if (expression?.kind !== "template") return false;
  const path = expression.parts.map((part) => (part.kind === "literal" ? part.value : "x")).join("");
  return [path, `${path}/authorized_keys`].some((one) => findGrantFormat(one) !== undefined);
}

function buildForgettingCircuits(circuits: readonly CircuitCompileResult[]): Attribute {
  const build = buildAt(circuits[0]!.circuit.range);
  return build.attribute(
    "circuit_forgets",
    build.tuple(circuits.map(({ circuit }) => build.string(circuit.name))),
  );
}

function buildActionList(
  circuits: readonly CircuitCompileResult[],
  declared: Pick<Configuration, "resources" | "modules">,
): readonly Attribute[] {
  const actions = listBeforeActions(declared);
  if (actions.length === 0) return [];
  const build = buildAt(actions[0]!.range);
  const getName = ({ origin }: Resource) => `${origin!.circuit}/${origin!.member}`;
  const { single = [], listed = [] } = Object.groupBy(actions, ({ origin }) =>
    origin!.hasTargets ? "listed" : "single",
  );
  const names = [...new Set(single.map(getName))].map(build.string);
  const lists = listed.map((action) => {
    const isInRoot = declared.resources.includes(action);
    const owner = isInRoot
      ? circuits.find(({ circuit }) => circuit.name === action.origin!.circuit)
      : undefined;
    return buildListedNames(getName(action), action.origin!.forEach!, owner?.hostNameScope);
  });
  const all = build.tuple([...names, ...lists]);
  return [build.attribute("maintenance_actions", lists.length === 0 ? all : build.call("flatten", all))];
}

const listBeforeActions = ({
  resources,
  modules,
}: Pick<Configuration, "resources" | "modules">): readonly Resource[] => [
  ...resources.filter(({ origin }) => origin?.maintenance === "before"),
  ...[...modules.values()].flatMap(({ configuration }) =>
    configuration ? listBeforeActions(configuration) : [],
  ),
];

function buildAllCircuits(origin: Expression): Expression {
  const build = buildAt(origin);
  return build.object({ [allCircuitsKey]: build.object({}) });
}

function buildMergedMap(name: string, maps: readonly Expression[]): readonly Attribute[] {
  const [first, second] = maps;
  if (first === undefined) return [];
  const build = buildAt(first);
  return [build.attribute(name, second === undefined ? first : build.call("merge", ...maps))];
}

/** Adds the generated arguments to the default provider block. Creates that block if necessary. */
export function withProviderSettings(
  providers: readonly Block[],
  settings: readonly Attribute[],
  report: DiagnosticCallback,
): readonly Block[] {
  if (settings.length === 0) return providers;
  const main = providers.find((block) => !findAttribute(block.body, "alias"));
  if (main === undefined) return [...providers, buildProviderBlock(...settings)];
  for (const own of settings.flatMap(({ name }) => findAttribute(main?.body, name) ?? [])) {
    report(
      errorDiagnostic(
        "circuit-logins-conflict",
        `Conflicting "${own.name}" setting`,
        "Conn3x generates this setting from the circuits, which would overwrite the value that you set. Move the values to the circuit's ssh block or its hosts, and remove the setting from the provider block.",
        { range: own.nameRange },
      ),
    );
  }
  const whole = { ...main, body: { ...main.body, items: [...main.body.items, ...settings] } };
  return providers.map((block) => (block === main ? whole : block));
}

/** Builds a `provider "conn3x"` block with the given arguments. */
export function buildProviderBlock(...items: readonly Attribute[]): Block {
  const build = buildAt(items[0]!);
  const block = build.block("provider", items);
  const { file, start, end } = block;
  return { ...block, labels: [{ value: "conn3x", quoted: true, file, start, end }] };
}
