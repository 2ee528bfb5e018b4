/** @module Indexes the claims of the steps on one host. The other modules of this folder query the index. */
import type { HostName } from "../values/host-identifiers.ts";
import { type Claim, expandEntries } from "./claim.ts";
import { containsKey, getFileKey, getObjectKey, getRelativePath, type Key } from "./key.ts";

/** One instance of a step or handler. Callers extend it with the data that their messages need. */
export interface Step {
  readonly claims: readonly Claim[];
  /** It is false while the step's `when` is unknown. */
  readonly isCertain: boolean;
  /** Whether the run changes the host for this step. Otherwise, the host is known to satisfy its claims. */
  readonly isChanging: boolean;
  /** It is undefined if the engine hides the order. */
  readonly order?: StepOrder | undefined;
}

/** The position of a step in the apply. */
export interface StepOrder {
  readonly resource: string;
  /** All resources that are applied before the step. */
  readonly predecessors: { readonly length: number; includes(resource: string): boolean };
  /** The name of the step's host. With `run_on`, it is not the machine that the step changes. */
  readonly host?: HostName | undefined;
  /** Among the steps with the same `host`, those with a lower rank run first (rule X13). */
  readonly circuitRank?: number | undefined;
}

/** A claim together with the step that makes it. */
export interface StepClaim<S extends Step = Step> {
  readonly step: S;
  readonly claim: Claim;
}

/** Checks whether one step is known to run before another. */
export function precedes(
  { order: first }: Pick<Step, "order">,
  { order: second }: Pick<Step, "order">,
): boolean {
  if (first === undefined || second === undefined) return false;
  const isEarlierCircuit = (first.circuitRank ?? Number.POSITIVE_INFINITY) < (second.circuitRank ?? -1);
  return (isEarlierCircuit && first.host === second.host) || second.predecessors.includes(first.resource);
}

/** One object in the tree of keys, with the claims on it and on its properties. */
class KeyNode<S extends Step> {
  claims: StepClaim<S>[] = [];
  readonly parts = new Map<string, KeyNode<S>>();
}

/** The claims of the steps on one host. Every lookup ignores the property of its key, and returns claims on all properties. */
export class HostModel<S extends Step = Step> {
  readonly #root = new KeyNode<S>();
  /** The claims that have entries. Lookups include those entries, although the tree does not hold them. */
  #directories: StepClaim<S>[] = [];

  constructor(steps: Iterable<S> = []) {
    for (const step of steps) this.add(step);
  }

  /** Adds the claims of a step, or only the given ones. */
  add(step: S, claims = step.claims): void {
    for (const claim of claims) {
      let node = this.#root;
      for (const segment of getObjectKey(claim.key)) {
        node = node.parts.getOrInsertComputed(segment, () => new KeyNode());
      }
      node.claims.push({ step, claim });
      if (claim.entries !== undefined) this.#directories.push({ step, claim });
    }
  }

  remove(step: S): void {
    this.#directories = this.#directories.filter((one) => one.step !== step);
    for (const { key } of step.claims) {
      const node = this.#find(getObjectKey(key));
      if (node !== undefined) node.claims = node.claims.filter((one) => one.step !== step);
    }
  }

  /** Returns the claims on an object, first those of delivered entries and then the others in the order in which they were added. */
  at(key: Key): readonly StepClaim<S>[] {
    const object = getObjectKey(key);
    const direct = this.#find(object)?.claims ?? [];
    const delivered = this.#findEntries(object, ({ entries }, name) =>
      name === "" ? [] : entries!.claim(name, object),
    );
    return delivered.length === 0 ? direct : [...delivered, ...direct];
  }

  /** Returns the claims on the objects that contain an object, from the outside in. */
  above(key: Key): readonly StepClaim<S>[] {
    if (this.#directories.length > 0)
      return getObjectKey(key).flatMap((_, length) => this.at(key.slice(0, length)));
    const found: StepClaim<S>[] = [];
    let node: KeyNode<S> | undefined = this.#root;
    for (const segment of getObjectKey(key)) {
      for (const claim of node?.claims ?? []) found.push(claim);
      node = node?.parts.get(segment);
    }
    return found;
  }

  /** Returns the claims on the parts of an object, at any depth. */
  below(key: Key): readonly StepClaim<S>[] {
    const nodes = [...(this.#find(getObjectKey(key))?.parts.values() ?? [])];
    for (const { parts } of nodes) for (const part of parts.values()) nodes.push(part);
    const direct = nodes.flatMap(({ claims }) => claims);
    return [
      ...this.#findEntries(getObjectKey(key), (directory, name) =>
        expandEntries(directory, name && `${name}/`),
      ),
      ...direct,
      ...direct.flatMap(({ step, claim }) => expandEntries(claim).map((entry) => ({ step, claim: entry }))),
    ];
  }

  /** Collects claims from each directory with entries that contains a path. `select` receives the relative path. */
  #findEntries(
    path: Key,
    select: (directory: Claim, name: string) => readonly Claim[],
  ): readonly StepClaim<S>[] {
    return this.#directories.flatMap(({ step, claim }) =>
      containsKey(claim.key, path) && getFileKey(path).length === path.length
        ? select(claim, getRelativePath(claim.key, path)).map((entry) => ({ step, claim: entry }))
        : [],
    );
  }

  #find(key: Key): KeyNode<S> | undefined {
    return key.reduce<KeyNode<S> | undefined>((node, segment) => node?.parts.get(segment), this.#root);
  }
}
