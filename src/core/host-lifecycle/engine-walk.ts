/**
 * @module Infers the context of a request from the earlier requests of the same plan or apply. The plugin protocol
 * reports neither why an instance is destroyed nor whether a refresh took place, and it passes the apply the prior
 * state that the plan has found to be outdated.
 */

import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { Claim } from "../../model/claim.ts";
import { generateRevision } from "../../revision/revision.ts";
import type { Value } from "../../values/value.ts";
import { valueKey } from "../../values/value-lookup-key.ts";
import type { ApplyPhase } from "../provider.ts";
import type { PriorCorrection } from "./prior-correction.ts";
import { RemovalEvidence } from "./removal-evidence.ts";

interface StoredObject {
  readonly type: string;
  readonly prior: Value;
}

/** One pass of an engine over its instances, which starts when the provider is configured. */
export class EngineWalk {
  /** The resource types for which a change has been planned on any host. */
  readonly changedTypes = new Set<string>();
  /** A random ID of 16 hexadecimal digits, which marks the run's change records (rule C19). */
  readonly id = generateRevision();
  /** The skipped instances that follow the destroys so far: the hashes of their attributes, by the list of names. */
  readonly successors = new Map<string, Set<string>>();
  /** The claims of the steps that a direct run has deleted or disabled so far, by session. */
  readonly withdrawn = new Map<unknown, Claim[]>();
  /** The keys of the records to delete from each host once the engine has finished the apply. */
  readonly savedRecords = new Map<ReadOnlySession, Set<string>>();
  readonly removals = new RemovalEvidence();
  #getApplyPhase: (() => ApplyPhase) | undefined;
  readonly #corrections = new Map<string, PriorCorrection>();
  readonly #warnings = new Set<string>();

  constructor(getApplyPhase?: () => ApplyPhase) {
    this.#getApplyPhase = getApplyPhase;
  }

  /** Whether an external engine is planning again as part of an apply. */
  get applyPhase(): ApplyPhase {
    return this.#getApplyPhase?.() ?? "no";
  }

  /** Records a refresh, which proves that the walk is not an apply. */
  recordRefresh(): void {
    this.#getApplyPhase = undefined;
  }

  /** Records how the latest read of an object differs from its prior state. */
  setCorrection(object: StoredObject, correction: PriorCorrection | undefined): void {
    if (correction !== undefined) this.#corrections.set(toKey(object), correction);
    else if (this.#corrections.size > 0) this.#corrections.delete(toKey(object));
  }

  getCorrection(object: StoredObject): PriorCorrection | undefined {
    return this.#corrections.size > 0 ? this.#corrections.get(toKey(object)) : undefined;
  }

  /** Records a warning about a whole host, and checks whether an earlier instance has already reported it. */
  isRepeatedWarning(key: string): boolean {
    const isRepeated = this.#warnings.has(key);
    this.#warnings.add(key);
    return isRepeated;
  }
}

const toKey = ({ type, prior }: StoredObject): string => `${type} ${valueKey(prior)}`;
