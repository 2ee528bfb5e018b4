/** @module Resolves the step names, addresses and `-limit` patterns that `conn3x import` and `conn3x state` accept. */
import type { Project } from "../engine.ts";
import {
  type NameResolutionScope,
  type Resolution,
  resolveImportAddress,
  resolveStoredAddresses,
} from "../select/instance-resolver.ts";
import { resolveStateMoves } from "../select/resolve-state-moves.ts";
import { isStepName } from "../select/step-reference.ts";
import type { StateMove } from "../state/instance-edits.ts";
import type { ReadStateWithoutLockResult } from "../state/read-without-lock.ts";
import { selectInstances } from "../state/select-instances.ts";
import { listStoredInstances, type StoredInstance } from "../state/stored-instances.ts";
import { loadForNameResolution } from "./static-evaluation.ts";

type StateReader = () => Promise<ReadStateWithoutLockResult>;

/**
 * Converts the arguments of a command to addresses. Plain addresses without `-limit` are passed on unchanged, without
 * reading the configuration or the state. The engine checks all addresses again after it has locked the state.
 */
export interface NameResolver {
  /** Returns the stored instances that the names refer to. An empty list refers to all instances. */
  select(
    names: readonly string[],
    stored: readonly StoredInstance[],
  ): Promise<Resolution<readonly StoredInstance[]>>;
  /** Returns the addresses for `state rm`. */
  removals(names: readonly string[], readState: StateReader): Promise<Resolution<readonly string[]>>;
  /** Returns the pairs of addresses for `state mv`. */
  moves(move: StateMove, readState: StateReader): Promise<Resolution<readonly StateMove[]>>;
  /** Returns the address to which `import` adds the object with the given ID. */
  importAddress(name: string, id: string): Promise<Resolution<string>>;
}

/**
 * Creates a resolver. Errors in the configuration are ignored, so that the state can be edited while a step is renamed.
 *
 * @param limit the patterns of `-limit`
 */
export function createNameResolver(
  limit: readonly string[],
  loadProject: () => Promise<Pick<Project, "configuration" | "variables">>,
): NameResolver {
  const loadScope = async (names: readonly string[]): Promise<NameResolutionScope | undefined> => {
    if (limit.length === 0 && !names.some(isStepName)) return undefined;
    const { configuration, variables } = await loadProject();
    return { loaded: loadForNameResolution(configuration, variables), limit };
  };
  return {
    async select(names, stored) {
      const scope = await loadScope(names);
      if (scope === undefined && names.length === 0) return { value: stored };
      const addresses = scope && resolveStoredAddresses(names, stored, scope);
      if (addresses?.problem !== undefined) return { problem: addresses.problem };
      const { selected, problem } = selectInstances(stored, addresses?.value ?? names);
      return problem === undefined ? { value: selected } : { problem };
    },
    async removals(names, readState) {
      const scope = await loadScope(names);
      if (scope === undefined) return { value: names };
      const { file, problem } = await readState();
      return file === undefined
        ? { problem }
        : resolveStoredAddresses(names, listStoredInstances(file), scope);
    },
    async moves(move, readState) {
      const scope = await loadScope([move.source, move.destination]);
      if (scope === undefined) return { value: [move] };
      const { file, problem } = await readState();
      return file === undefined ? { problem } : resolveStateMoves(move, listStoredInstances(file), scope);
    },
    async importAddress(name, id) {
      const scope = await loadScope([name]);
      return scope === undefined ? { value: name } : resolveImportAddress(name, id, scope);
    },
  };
}
