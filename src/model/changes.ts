/** @module Determines whether the earlier steps of a run affect a step (rule 6). */

import { withAncestors } from "../values/host-path.ts";
import { memoize } from "../values/memoize.ts";
import { type Claim, hasFileType } from "./claim.ts";
import { precedes } from "./host-model.ts";
import type { Key } from "./key.ts";
import { getFileKey, getKeyPath, getObjectKey, getProperty, isSameKey, propertyKey } from "./key.ts";
import type { Containment, Transition } from "./transition.ts";
import { creationKey, isWrite, listObjects, mayChangeKey, mustChangeKey } from "./transition.ts";

/** Callers resolve `maybe` in different ways. It withholds an error or a result, but does not repeat a step. */
export type Answer = "no" | "maybe" | "yes";

/** Checks whether one transition can run before another. Steps that do not depend on each other run in any order. */
export const mayPrecede = (first: Transition, second: Transition): boolean =>
  first !== second && (first.isRemoval || !(second.runsFirst || precedes(second, first)));

/** Checks whether one transition is certain to run, and to do so before another. */
export const mustPrecede = (first: Transition, second: Transition): boolean =>
  first.isCertain && !second.runsFirst && (first.runsFirst || precedes(first, second));

/** The transitions that a run makes on one host. */
export class HostChanges<T extends Transition = Transition> {
  readonly transitions: T[] = [];
  /** The symbolic links that are created, changed or removed. */
  readonly #links = new Set<string>();
  /** The transitions whose paths lead through such a link, so that the host could not resolve them. */
  #redirected: ReadonlySet<T> | undefined;

  constructor(transitions: Iterable<T> = []) {
    for (const transition of transitions) this.add(transition);
  }

  add(transition: T): void {
    this.transitions.push(transition);
    for (const link of listLinks(transition)) this.#links.add(link);
    this.#redirected = undefined;
  }

  /**
   * Returns whether the run changes a key, or anything below it, before it reaches a step. Claims can only prove a
   * new value of a property and a deletion, so the answer for any other key is never `yes`.
   *
   * @param contains compares keys. By default, paths with a similar name may be the same.
   */
  changesBefore(step: Transition, key: Key, contains?: Containment): Answer {
    const isProvable = getProperty(key) !== undefined && !isSameKey(key, creationKey(getObjectKey(key)));
    let answer: Answer = "no";
    for (const other of this.transitions) {
      if (!mayChangeKey(other, key, contains) && !this.#isRedirected(other)) continue;
      if (!mayPrecede(other, step)) continue;
      if (!isProvable) return "maybe";
      if (mustPrecede(other, step) && mustChangeKey(other, key)) return "yes";
      answer = "maybe";
    }
    return answer;
  }

  #isRedirected(transition: T): boolean {
    if (this.#links.size === 0) return false;
    this.#redirected ??= new Set(
      this.transitions.filter((one) => listTraversedPaths(one).some((path) => this.#links.has(path))),
    );
    return this.#redirected.has(transition);
  }
}

const listPaths = (claims: readonly Claim[]): readonly string[] =>
  listObjects(claims).flatMap((key) => getKeyPath(key) ?? []);

const listLinks = ({ stored, claims }: Transition): readonly string[] =>
  listPaths([...stored, ...claims].filter((claim) => hasFileType(claim, "link")));

const listTraversedPaths = memoize((transition: Transition): readonly string[] => {
  const own = listLinks(transition);
  return listPaths(transition.claims.filter(isWrite))
    .flatMap(withAncestors)
    .filter((path) => !own.includes(path));
});

/** Returns the keys that decide whether a step has anything to do. */
export const listInputs = ({ claims, reach }: Pick<Transition, "claims" | "reach">): readonly Key[] => [
  ...(reach.reads ?? []),
  ...listObjects(claims.filter(isWrite)),
];

/**
 * Returns the claim of an up-to-date step that an earlier change is certain to invalidate, so that the step must be applied
 * again. A claim depends on the property that it needs, such as the UID of a file's owner, and on the links in its path.
 */
export function findInvalidatedClaim(changes: HostChanges, step: Transition): Claim | undefined {
  const listDependencies = (claim: Claim): readonly Key[] => {
    const { key, role, value, accepts } = claim;
    // A step that manages a directory or an absent path could delete files in the new location that no plan has listed.
    if (hasFileType(claim, "file", "link"))
      return getFileKey(key)
        .slice(1)
        .map((_, i) => propertyKey(key.slice(0, i + 1), "target"));
    return role === "needs" && getProperty(key) !== undefined && (value ?? accepts) === undefined
      ? [key]
      : [];
  };
  return step.claims.find((claim) =>
    listDependencies(claim).some((key) => changes.changesBefore(step, key) === "yes"),
  );
}
