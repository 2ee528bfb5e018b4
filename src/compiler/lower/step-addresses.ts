/**
 * @module Builds the settings with which the provider recognises a step that a new or renamed host would repeat (rule C26).
 * OpenTofu and Terraform do not pass the address of an instance to it.
 */

import { findReferences } from "../../lang/eval/references.ts";
import { type Attribute, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { at, formatPath } from "../../values/path.ts";
import type { StepDeclaration } from "../declare/declaration.ts";
import type { Circuit, Configuration } from "../model.ts";
import { readyMadeName } from "../source/module-source.ts";
import { buildCallPath } from "./removal-settings.ts";
import type { CircuitNameScope } from "./scope.ts";
import { buildAt } from "./syntax-builder.ts";

type Members = Pick<Configuration, "resources" | "modules">;

/** Checks whether a step is an unguarded command whose instances on one machine may have equal settings. */
function hasEqualRuns({ kind, settings, forEach, runOn }: StepDeclaration, isCalled: boolean): boolean {
  const { loop_lock: lock, triggers } = kind!.schema.attributes;
  const list = (...names: string[]) => names.flatMap((name) => findAttribute(settings!.body, name) ?? []);
  if (!lock || !triggers || list("creates", "unless").length > 0) return false;
  const usesKey = list("run", "environment")
    .flatMap(({ expression }) => findReferences(expression))
    .some(({ root, steps }) => root === "each" && formatPath(steps) === formatPath(at("key")));
  return runOn !== undefined || (forEach ? !usesKey : isCalled);
}

/**
 * Builds the `step_address` of a `run_once` step or of a command that only its keys identify, such as
 * `web/site[blog]/app/migrate[v2]`. The first step of a module has one too, because its call may set `run_once`.
 */
export function buildStepAddress(step: StepDeclaration, scope: CircuitNameScope): Attribute | undefined {
  const { name, isCalled, steps } = scope.circuit;
  const isFirst = isCalled && step.name === steps[0]?.name;
  if (!step.runOnce && !isFirst && !hasEqualRuns(step, isCalled)) return undefined;
  const build = buildAt(step.nameRange);
  // With `run_on`, several hosts perform the same action on one machine.
  const keys: readonly Expression[] = [
    ...(step.forEach ? [build.path("each", "value", "key")] : []),
    ...(step.runOn && !step.runOnce ? [scope.hostName(build)] : []),
  ];
  const parts = [`${name}/${step.name}`, ...keys.flatMap((key) => ["[", key, "]"])];
  return build.attribute(
    "step_address",
    build.template(...(isCalled ? [buildCallPath(build)] : []), ...parts),
  );
}

/** Builds the provider's lists of `run_once` steps, ready-made commands and renamed hosts, omitting the empty ones. */
export function buildHostChangeSettings(circuits: readonly Circuit[], root: Members): readonly Attribute[] {
  const all = listCircuits(circuits, root);
  if (all.length === 0) return [];
  const runOnce = all.map(([circuit, members]) => findRunOncePaths(circuit, members));
  const lists = {
    circuit_run_once: runOnce.flatMap(({ paths, isOrdered }) => (isOrdered ? [] : paths)),
    circuit_run_first: runOnce.flatMap(({ paths, isOrdered }) => (isOrdered ? paths : [])),
    circuit_ready_made: listReadyMadeCommands(root),
    circuit_renamed_hosts: all.flatMap(([{ name, moved }]) =>
      moved.flatMap(({ hosts }) => (hosts ? `${name}/${hosts.to}` : [])),
    ),
  };
  return Object.entries(lists).flatMap(([name, items]) => {
    if (items.length === 0) return [];
    const build = buildAt(all[0]![0].range);
    return build.attribute(name, build.tuple([...new Set(items)].map(build.string)));
  });
}

/** Lists the `loop_lock` of each command step in the ready-made modules that a configuration calls. */
const listReadyMadeCommands = ({ resources, modules }: Members, isReadyMade = false): readonly string[] => [
  ...resources.flatMap(({ origin }) =>
    isReadyMade && origin?.role === "step" && origin.kind === "command"
      ? `${origin.circuit}/${origin.member}`
      : [],
  ),
  ...[...modules.values()].flatMap(({ source = "", configuration }) =>
    configuration
      ? listReadyMadeCommands(configuration, isReadyMade || readyMadeName(source) !== undefined)
      : [],
  ),
];

/** Lists the circuits that no other circuit calls. */
const listCircuits = (
  circuits: readonly Circuit[],
  members: Members,
): readonly (readonly [Circuit, Members])[] => [
  ...circuits.map((circuit) => [circuit, members] as const),
  ...[...members.modules.values()].flatMap(({ member, configuration }) =>
    configuration && !member ? listCircuits(configuration.circuits, configuration) : [],
  ),
];

/** Lists the paths of a circuit's `run_once` steps and modules. In an ordered circuit, they follow the first host. */
function findRunOncePaths(
  { name, isCalled, rollout }: Circuit,
  root: Members,
): { readonly paths: readonly string[]; readonly isOrdered: boolean } {
  let isOrdered = rollout !== undefined;
  const list = (circuit: string | undefined, members: Members, path: string, calls = path): string[] => [
    ...members.resources.flatMap(({ origin }) => {
      if (!origin || origin.circuit !== circuit) return [];
      isOrdered ||= origin.maintenance !== undefined;
      return origin.runOnce ? `${path}${circuit}/${origin.member}` : [];
    }),
    ...[...members.modules.values()].flatMap(({ member, configuration }) => {
      if (!member || member.circuit !== circuit) return [];
      const inner = configuration ? list(member.called, configuration, `${calls}${member.name}/`) : [];
      return member.runOnce ? `${calls}${member.name}` : inner;
    }),
  ];
  const paths = list(name, root, "", isCalled ? "" : `${name}/`);
  return { paths, isOrdered };
}
