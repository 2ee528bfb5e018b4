/** @module Applies `moved` blocks, which give stored instances new addresses. */

import type {
  Configuration,
  MovedBlock,
  Resource,
  ResourceOrModuleAddress,
} from "../../../compiler/index.ts";
import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import {
  formatAddress,
  formatHostKey,
  formatResourceAddress,
  type InstanceAddress,
  type InstanceKey,
  instanceAddress,
  type ModulePathSegment,
  type ParsedResourceAddress,
  parseAddress,
  resourceAddress,
  splitHostKey,
  splitResourceAddress,
} from "../../../values/address.ts";
import type { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { walkConfigurations } from "../../evaluate/modules/module-tree.ts";
import { MutableState, type StateInstance, type StateResource } from "../../state/state.ts";

/** The old and new address of a moved instance. */
export interface MovedInstance {
  readonly from: { readonly resource: string; readonly key: InstanceKey };
  readonly to: ParsedResourceAddress & { readonly key: InstanceKey };
  /** The instance to store at the new address, if the move also changes its machine. */
  readonly transferred?: StateInstance;
}

/** The moved instances, indexed by their new address. */
export type MovedInstancesByAddress = ReadonlyMap<string, MovedInstance>;

export interface StateAfterMoves {
  /** A copy of the state with the moves applied, or the original state if nothing moved. */
  readonly state: MutableState;
  readonly moves: MovedInstancesByAddress;
}

/** A `moved` block and the module that contains it. Its addresses are relative to each instance of that module. */
export interface DeclaredMovedBlock extends MovedBlock {
  /**
   * The path of the module that declares the block, such as `["a", "b"]` for `module.a.module.b`. It is empty for the
   * root module.
   */
  readonly path: readonly string[];
}

/** Returns the `moved` blocks of a configuration and of all its child modules. */
export const collectMovedBlocks = (configuration: Configuration): readonly DeclaredMovedBlock[] =>
  [...walkConfigurations(configuration)].flatMap(({ configuration: { moved }, path }) =>
    moved.map((block) => ({ ...block, path })),
  );

/**
 * Applies `moved` blocks to a copy of the state. The blocks are applied repeatedly, so that a chain of moves reaches
 * its final address.
 */
export function applyMovedBlocks(
  state: MutableState,
  moved: readonly DeclaredMovedBlock[],
  problems: DiagnosticCollector,
): StateAfterMoves {
  let workingState: MutableState | undefined;
  const moves = new Map<string, MovedInstance>();
  const report = (problem: Diagnostic) => problems.report(problem);
  for (let round = 0; round < moved.length; round++) {
    let changed = false;
    for (const block of moved) {
      for (const step of findBlockMoves(block, workingState ?? state, report)) {
        workingState ??= new MutableState(state.toFile({ serial: 0, lineage: "" }));
        moveInstance(workingState, moves, step);
        changed = true;
      }
    }
    if (!changed) break;
  }
  return { state: workingState ?? state, moves };
}

/**
 * Applies the `moved` blocks of the targeted instances, plus any moves needed to vacate their destination addresses.
 * All other instances keep their addresses.
 */
export function applySelectedMoves(
  state: MutableState,
  moves: MovedInstancesByAddress,
  isSelected: (move: MovedInstance) => boolean,
): StateAfterMoves {
  const byOrigin = new Map(
    [...moves].map(([to, move]) => [instanceAddress(move.from.resource, move.from.key), { to, move }]),
  );
  const selected = new Map([...moves].filter(([, move]) => isSelected(move)));
  for (const to of selected.keys()) {
    const blocking = byOrigin.get(to);
    if (blocking !== undefined) selected.set(blocking.to, blocking.move);
  }
  if (selected.size === 0) return { state, moves: selected };
  const workingState = new MutableState(state.toFile({ serial: 0, lineage: "" }));
  for (const { from } of selected.values()) workingState.remove(from.resource, from.key);
  for (const { from, to } of selected.values())
    workingState.put(to.type, to.name, { ...state.get(from.resource, from.key)!, key: to.key }, to.module);
  return { state: workingState, moves: selected };
}

/** Applies further moves, whose destinations must be free, to a copy of the state. */
export function addMoves(earlier: StateAfterMoves, added: readonly MovedInstance[]): StateAfterMoves {
  if (added.length === 0) return earlier;
  const state = new MutableState(earlier.state.toFile({ serial: 0, lineage: "" }));
  const moves = new Map(earlier.moves);
  for (const move of added) moveInstance(state, moves, move);
  return { state, moves };
}

/**
 * Applies the implicit moves that result from adding or removing `count` on a resource or module. As in OpenTofu, the
 * single instance and the instance with index 0 are treated as the same object.
 */
export function applyCountMoves(
  { state, moves }: StateAfterMoves,
  { resources }: Pick<LoadedConfiguration, "resources">,
): StateAfterMoves {
  let workingState: MutableState | undefined;
  const now = new Map(moves);
  for (const [address, { resource }] of resources) {
    for (const from of [address, ...countAddressVariants(address)]) {
      if (from === address ? resource.forEach !== undefined : resources.has(from)) continue;
      for (const key of storedKeys((workingState ?? state).resources.get(from))) {
        const destination = adjustKeyForCount(resource, key);
        const stays = from === address && destination === key;
        if (stays || (workingState ?? state).objects(address, destination).length > 0) continue;
        workingState ??= new MutableState(state.toFile({ serial: 0, lineage: "" }));
        const to = { ...splitResourceAddress(address), key: destination };
        moveInstance(workingState, now, { from: { resource: from, key }, to });
      }
    }
  }
  return { state: workingState ?? state, moves: now };
}

/**
 * Adjusts an instance key from the state after `count` was added or removed. Adding `count` turns `a.b` into `a.b[0]`,
 * and removing it does the reverse.
 */
function adjustKeyForCount(
  { forEach, count }: Pick<Resource, "forEach" | "count">,
  key: InstanceKey,
): InstanceKey {
  if (forEach !== undefined) return key;
  if (count !== undefined) return key ?? 0;
  return key === 0 ? undefined : key;
}

/**
 * Returns the alternative addresses that result from adding or removing `count` on one module, such as `module.a[0]`
 * for `module.a`.
 */
function countAddressVariants(address: string): readonly string[] {
  if (!address.startsWith("module.")) return [];
  const parsed = parseAddress(address);
  return (parsed?.modules ?? []).flatMap(({ name, key }, at) => {
    if (key !== undefined && key !== 0) return [];
    const other = { name, key: key === undefined ? 0 : undefined };
    return formatAddress({ ...parsed!, modules: parsed!.modules.with(at, other) });
  });
}

/**
 * Returns the instance keys of a stored resource, including keys that have only deposed objects. As in OpenTofu,
 * deposed objects are moved too.
 */
const storedKeys = (resource: StateResource | undefined): ReadonlySet<InstanceKey> =>
  new Set([
    ...(resource?.instances.keys() ?? []),
    ...[...(resource?.deposed?.values() ?? [])].map(({ key }) => key),
  ]);

/**
 * Returns the state moves for one `moved` block. Warns about and skips a move if its destination is already in the
 * state.
 */
function findBlockMoves(
  block: DeclaredMovedBlock,
  state: MutableState,
  report: DiagnosticCallback,
): readonly MovedInstance[] {
  const { from, to, range } = block;
  if (from.resource?.type !== to.resource?.type) {
    report(moveMismatchError(from, to, range));
    return [];
  }
  const steps: MovedInstance[] = [];
  for (const [resource, stored] of state.resources) {
    const address = parseAddress(resource);
    if (address === undefined || !canMatchResource(block, address)) continue;
    for (const key of storedKeys(stored)) {
      const now = newAddress(block, { ...address, key });
      if (now === undefined) continue;
      const target = splitResourceAddress(formatResourceAddress(now));
      const destination = resourceAddress(target);
      if (state.objects(destination, now.key).length === 0)
        steps.push({ from: { resource, key }, to: { ...target, key: now.key } });
      else
        report(
          blockedMoveWarning(instanceAddress(resource, key), instanceAddress(destination, now.key), range),
        );
    }
  }
  return steps;
}

/**
 * Checks whether a `moved` block could apply to a resource. This quick check avoids testing every instance of unrelated
 * resources.
 */
const canMatchResource = (
  { from: { resource } }: DeclaredMovedBlock,
  { type, name }: InstanceAddress,
): boolean => resource === undefined || (resource.type === type && resource.name === name);

/** Checks whether an address matches the `from` of a `moved` block. */
export const isMovedFrom = (block: DeclaredMovedBlock, address: InstanceAddress): boolean =>
  canMatchResource(block, address) && newAddress(block, address) !== undefined;

/** Returns the key that an instance has after the blocks that rename hosts, which are in the order of the renames. */
export function findRenamedKey(
  blocks: readonly DeclaredMovedBlock[],
  { resource, key }: MovedInstance["from"],
): InstanceKey {
  return blocks.reduce(
    (address, block) => (isMovedFrom(block, address) ? newAddress(block, address)! : address),
    { ...parseAddress(resource)!, key } as InstanceAddress,
  ).key;
}

/** Checks whether an address matches the `to` of a `moved` block. */
export const isMovedTo = (
  { from, to, hosts, ...block }: DeclaredMovedBlock,
  address: InstanceAddress,
): boolean =>
  isMovedFrom(
    {
      ...block,
      from: to,
      to: from,
      ...(hosts === undefined ? {} : { hosts: { from: hosts.to, to: hosts.from } }),
    },
    address,
  );

/**
 * Returns the new address that a `moved` block assigns to an instance, or undefined if the block does not apply to it.
 */
function newAddress(
  { from, to, path, hosts }: DeclaredMovedBlock,
  address: InstanceAddress,
): InstanceAddress | undefined {
  const outside = address.modules.slice(0, path.length);
  const inside = address.modules.slice(path.length);
  if (path.some((name, at) => outside[at]?.name !== name)) return undefined;
  if (from.resource !== undefined && to.resource !== undefined) {
    const { resource } = from;
    if (inside.length !== from.modules.length || !startsWithModules(from.modules, inside)) return undefined;
    if (hosts !== undefined) return renameHostInKey(address, hosts);
    // If neither address has a key, the resource moves with all of its instances.
    const whole = resource.key === undefined && to.resource.key === undefined;
    if (!whole && resource.key !== address.key) return undefined;
    return {
      modules: [...outside, ...to.modules],
      type: to.resource.type,
      name: to.resource.name,
      key: whole ? address.key : to.resource.key,
    };
  }
  const [call, target] = [from.modules.at(-1)!, to.modules.at(-1)!];
  const before = from.modules.slice(0, -1);
  const own = inside[before.length];
  if (own?.name !== call.name || !startsWithModules(before, inside)) return undefined;
  if (hosts !== undefined) return renameHostInKey(address, hosts);
  const whole = call.key === undefined && target.key === undefined;
  if (!whole && own.key !== call.key) return undefined;
  const moved = { name: target.name, key: whole ? own.key : target.key };
  return {
    ...address,
    modules: [...outside, ...to.modules.slice(0, -1), moved, ...inside.slice(from.modules.length)],
  };
}

/**
 * Renames the host in an instance key that combines a host name with a `for_each` key. Returns undefined if the
 * instance is on another host.
 */
function renameHostInKey(
  address: InstanceAddress,
  { from, to }: NonNullable<MovedBlock["hosts"]>,
): InstanceAddress | undefined {
  const { key } = address;
  const { host, own } = typeof key === "string" ? splitHostKey(key) : {};
  return host === from ? { ...address, key: formatHostKey({ host: to, own }) } : undefined;
}

/** Checks whether a module path starts with the segments in `steps`, comparing both names and keys. */
const startsWithModules = (
  steps: readonly ModulePathSegment[],
  path: readonly ModulePathSegment[],
): boolean => steps.every(({ name, key }, at) => path[at]?.name === name && path[at]?.key === key);

/** Returns a current or deposed object as it is stored after a move. */
export function toMovedObject(
  object: StateInstance,
  { to, transferred = object }: MovedInstance,
): StateInstance {
  return { ...(object.deposed === undefined ? transferred : object), key: to.key };
}

function moveInstance(state: MutableState, moves: Map<string, MovedInstance>, move: MovedInstance): void {
  const { from, to } = move;
  for (const object of state.objects(from.resource, from.key)) {
    state.remove(from.resource, from.key, object.deposed);
    state.put(to.type, to.name, toMovedObject(object, move), to.module);
  }
  const old = instanceAddress(from.resource, from.key);
  const origin = moves.get(old)?.from ?? from;
  moves.delete(old);
  moves.set(instanceAddress(resourceAddress(to), to.key), { ...move, from: origin });
}

function moveMismatchError(
  from: ResourceOrModuleAddress,
  to: ResourceOrModuleAddress,
  range: MovedBlock["range"],
): Diagnostic {
  if (from.resource === undefined || to.resource === undefined) {
    const detail =
      "One address refers to a module and the other to a resource. The two addresses must be of the same kind: two modules, two resources or two resource instances.";
    return errorDiagnostic("move-kind-mismatch", "Cannot move between a module and a resource", detail, {
      range,
    });
  }
  const text = ({ modules, resource }: ResourceOrModuleAddress): string =>
    formatAddress({ modules, ...resource!, key: undefined });
  return errorDiagnostic(
    "resource-type-change",
    "Resource type mismatch",
    `${text(from)} cannot be moved to ${text(to)} because the resource types differ.`,
    {
      range,
    },
  );
}

const blockedMoveWarning = (from: string, to: string, range: MovedBlock["range"]): Diagnostic =>
  warningDiagnostic(
    "instance-move-blocked",
    "Cannot move instance",
    `${from} was not moved because ${to} already exists in the state.`,
    {
      range,
    },
  );
