/**
 * @module Records the changes that the provider has planned on one host so far. They count as earlier than the instance
 * that it plans next, because the engines plan in dependency order wherever that matters.
 */

import type { Claim } from "../../model/claim.ts";
import { splitSegment } from "../../model/key.ts";
import type { EditedFiles } from "../../resources/framework/text/file-diffs.ts";
import type { PlacedChange } from "../forecast/instance-transition.ts";
import type { EngineWalk } from "../host-lifecycle/engine-walk.ts";
import type { PlanRequest } from "../provider.ts";

/** A change whose plan is complete. */
export interface CompletedChange extends PlacedChange, Pick<PlanRequest, "recordableAs"> {
  /** The files that the change edits, as they are now. They are only kept if the change can invalidate later steps. */
  readonly currentFiles?: EditedFiles | undefined;
}

/** Returns the key under which an instance is announced. */
export const getChangeKey = (type: string, id: unknown): string => `${type} ${JSON.stringify(id)}`;

export class EarlierChanges {
  readonly #instances = new Set<string>();
  readonly #applied = new Set<string>();
  /** The claims by the type of their outermost object. Most runs never query them, so they are built on demand. */
  readonly #claims = new Map<string, Claim[]>();
  readonly #unindexed: (() => readonly Claim[])[] = [];
  /** An external engine plans again during the apply, and must then not find the later steps of its first walk. */
  readonly #completed = new WeakMap<EngineWalk, CompletedChange[]>();

  #undecided = 0;
  readonly #waiting: (() => void)[] = [];

  /**
   * Records that an instance may still be announced, because its decision takes time, as for a password or a large file.
   *
   * @returns the function that ends this state. Further calls of it have no effect.
   */
  beginDecision(): () => void {
    let isOpen = true;
    this.#undecided++;
    return () => {
      if (!isOpen) return;
      isOpen = false;
      this.#undecided--;
      if (this.#undecided > 0) return;
      for (const resolve of this.#waiting.splice(0)) resolve();
    };
  }

  /** Resolves when {@link hasOthers} covers all instances whose plans have started. */
  async whenDecided(): Promise<void> {
    if (this.#undecided > 0) await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }

  /**
   * Records that an instance changes the host. Call it before reading the host, for the instances that share that read.
   *
   * @param instance a key that is unique on the host and stays the same if the instance is planned again
   */
  announce(instance: string): void {
    this.#instances.add(instance);
  }

  /** Checks whether any other instance has been announced. */
  hasOthers(instance: string): boolean {
    if (this.#instances.has(instance)) return this.#instances.size > 1;
    return this.#instances.size > 0;
  }

  /** Returns the keys of the announced instances apart from one. */
  listOthers(instance: string): readonly string[] {
    return [...this.#instances].filter((other) => other !== instance);
  }

  /** Records that an instance has changed the host, and returns the number of announced instances that have not. */
  recordApplied(instance: string): number {
    if (this.#instances.has(instance)) this.#applied.add(instance);
    return this.#instances.size - this.#applied.size;
  }

  /** Records the claims that a change establishes on the host. */
  addClaims(list: () => readonly Claim[]): void {
    this.#unindexed.push(list);
  }

  /** See `PlanContext.plannedClaims`. */
  readonly listClaims = (type: string): readonly Claim[] => {
    for (const claim of this.#unindexed.splice(0).flatMap((list) => list())) {
      if (claim.role === "needs") continue;
      const [own] = splitSegment(claim.key[0]!);
      this.#claims.getOrInsert(own, []).push(claim);
    }
    return this.#claims.get(type) ?? [];
  };

  /** Returns the list of the changes that have been planned completely in one walk of the engine. */
  completed(walk: EngineWalk): CompletedChange[] {
    return this.#completed.getOrInsert(walk, []);
  }
}
