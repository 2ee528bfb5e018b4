/**
 * @module Removes and moves instances in the state of the embedded engine, for `state rm` and `state mv`.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import {
  formatAddress,
  formatModulePath,
  formatResourceAddress,
  type InstanceAddress,
  type InstanceKey,
  type ModulePathSegment,
  type ParsedResourceAddress,
  parseAddress,
  parseModule,
} from "../../values/address.ts";
import { stepAddressExample } from "../step-address.ts";
import { selectInstances } from "./select-instances.ts";
import type { StateStore } from "./store.ts";
import type { StoredInstance } from "./stored-instances.ts";

/** A `state rm` or `state mv` operation that has been validated but not yet applied to the state. */
export interface PendingStateEdit {
  /** The error that prevents the state edit. If it is set, `edits` is empty. */
  readonly problem: Diagnostic | undefined;
  /** The affected instances. A deposed object is not listed separately from its instance. */
  readonly edits: readonly { readonly address: string; readonly movedTo?: string }[];
  /** Applies the edit, or only the part that concerns the objects which `includes` accepts. */
  apply(store: StateStore, includes?: (object: StoredInstance) => boolean): void;
}

/** Prepares a `state rm` operation for the instances that match the given addresses. */
export function prepareRemoval(
  instances: readonly StoredInstance[],
  addresses: readonly string[],
): PendingStateEdit {
  const { selected, problem } = selectInstances(instances, addresses);
  return {
    problem,
    edits: uniqueAddresses(selected).map((address) => ({ address })),
    apply(store, includes = () => true) {
      for (const { resource, stored } of selected.filter(includes))
        store.remove(resource, stored.key, stored.deposed);
    },
  };
}

/** The old and the new address of an instance, a resource or a module. */
export interface StateMove {
  readonly source: string;
  readonly destination: string;
}

/** Prepares a `state mv` operation. The requested moves must not have a source or a destination in common. */
export function prepareMoves(
  instances: readonly StoredInstance[],
  requested: readonly StateMove[],
): PendingStateEdit {
  const byResource = Map.groupBy(instances, ({ resource }) => resource);
  // Each move is compared only with the two resources that it concerns, because there may be one move for each host.
  const findRelated = ({ source, destination }: StateMove): readonly StoredInstance[] => {
    const resources = [source, destination].map(parseAddress).map((one) => one && formatResourceAddress(one));
    if (requested.length === 1 || resources.includes(undefined)) return instances;
    return [...new Set(resources)].flatMap((resource) => byResource.get(resource!) ?? []);
  };
  const planned = requested.map((one) => planMoves(findRelated(one), one.source, one.destination));
  const problem = planned.find((one) => one.problem !== undefined)?.problem;
  const moves = problem === undefined ? planned.flatMap((one) => one.moves) : [];
  const destinations = new Map(moves.map(({ from, to }) => [from.address, to]));
  return {
    problem,
    edits: [...destinations].map(([address, movedTo]) => ({ address, movedTo })),
    apply(store, includes = () => true) {
      const own = moves.filter(({ from }) => includes(from));
      // All instances are removed first, because one may move to the old address of another.
      for (const { from } of own) store.remove(from.resource, from.stored.key, from.stored.deposed);
      for (const { from, resource, key } of own)
        store.put(from.type, resource.name, { ...from.stored, key }, resource.module);
    },
  };
}

const uniqueAddresses = (instances: readonly StoredInstance[]): readonly string[] => [
  ...new Set(instances.map(({ address }) => address)),
];

/** A stored instance and its destination address. */
interface StateInstanceMove {
  readonly from: StoredInstance;
  readonly resource: ParsedResourceAddress;
  readonly key: InstanceKey;
  readonly to: string;
}

/**
 * Computes the moves for `state mv`. Moving a resource or module moves all of its instances and preserves their keys.
 */
export function planMoves(
  instances: readonly StoredInstance[],
  source: string,
  destination: string,
): { readonly moves: readonly StateInstanceMove[]; readonly problem?: Diagnostic } {
  const { selected, problem } = selectInstances(instances, [source]);
  if (problem !== undefined) return { moves: [], problem };
  const module = parseModule(source);
  const planned =
    module === undefined
      ? moveResource(selected, source, destination)
      : moveModule(selected, module, destination);
  if (planned.problem !== undefined) return planned;
  const staying = new Set(instances.map(({ address }) => address));
  for (const { address } of selected) staying.delete(address);
  const taken = planned.moves.find(({ to }) => staying.has(to));
  return taken === undefined
    ? planned
    : rejectMove(
        "address-in-use",
        "Address already in use",
        `${taken.to} is already in the state. Choose another destination.`,
      );
}

type PlannedStateMoves = ReturnType<typeof planMoves>;

function moveResource(
  selected: readonly StoredInstance[],
  source: string,
  destination: string,
): PlannedStateMoves {
  const target = parseAddress(destination);
  const { type } = selected[0]!;
  if (target === undefined)
    return rejectMove(
      "invalid-resource-address",
      "Invalid resource address",
      `${destination} is not of the form TYPE.NAME or TYPE.NAME["KEY"]. ${stepAddressExample} Run "conn3x state list" to see the available addresses.`,
    );
  if (target.type !== type) {
    return rejectMove(
      "resource-type-change",
      "Resource type mismatch",
      `${source} cannot be moved to ${destination} because the destination must also be of type ${type}.`,
    );
  }
  const whole = selected.some(({ resource }) => resource === source);
  const count = uniqueAddresses(selected).length;
  if (whole && target.key !== undefined && count > 1) {
    return rejectMove(
      "multiple-instances-matched",
      "Source address matches multiple instances",
      `${source} has ${count} instances. Specify one instance as the source, or use a destination without a key to move all of them.`,
    );
  }
  return {
    moves: selected.map((from) =>
      move(from, { ...target, key: whole && target.key === undefined ? from.stored.key : target.key }),
    ),
  };
}

/** Computes the moves for a module. If neither address has a key, all module instances move and keep their keys. */
function moveModule(
  selected: readonly StoredInstance[],
  source: readonly ModulePathSegment[],
  destination: string,
): PlannedStateMoves {
  const target = parseModule(destination);
  if (target === undefined)
    return rejectMove(
      "invalid-module-address",
      "Invalid module address",
      `${destination} is not of the form module.NAME or module.NAME["KEY"].`,
    );
  const [last, now] = [source.at(-1)!, target.at(-1)!];
  const keys = new Set(
    selected.map(({ resource }) => parseAddress(resource)!.modules[source.length - 1]!.key),
  );
  const whole = last.key === undefined && now.key === undefined;
  if (!whole && last.key === undefined && !(keys.size === 1 && keys.has(undefined))) {
    return rejectMove(
      "multiple-instances-matched",
      "Source address matches multiple instances",
      `module.${last.name} has the keys ${[...keys].map((key) => JSON.stringify(key)).join(", ")}. Specify one instance as the source, or use a destination without a key to move all of them.`,
    );
  }
  return {
    moves: selected.map((from) => {
      const address = parseAddress(from.resource)!;
      const own = { name: now.name, key: whole ? address.modules[source.length - 1]!.key : now.key };
      const modules = [...target.slice(0, -1), own, ...address.modules.slice(source.length)];
      return move(from, { ...address, modules, key: from.stored.key });
    }),
  };
}

function move(from: StoredInstance, to: InstanceAddress): StateInstanceMove {
  const { type, name, key } = to;
  return { from, resource: { module: formatModulePath(to), type, name }, key, to: formatAddress(to) };
}

const rejectMove = (code: string, summary: string, detail: string) => ({
  moves: [],
  problem: errorDiagnostic(code, summary, detail),
});
