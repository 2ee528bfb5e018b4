/**
 * @module Infers the context of a request from the earlier requests of the same plan or apply. The plugin protocol
 * reports neither why an instance is destroyed nor whether a refresh took place, and it passes the apply the prior
 * state that the plan has found to be outdated.
 */

import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { Claim } from "../../model/claim.ts";
import { generateRevision } from "../../revision/revision.ts";
import { valueKey } from "../../values/value-lookup-key.ts";
import type { ApplyPhase } from "../provider.ts";
import { OtherPlans, type OtherPlansOptions, type StoredObject } from "./other-plans.ts";
import type { PriorCorrection } from "./prior-correction.ts";
import { RemovalEvidence } from "./removal-evidence.ts";

/** The information about the command of an external engine that the plugin protocol lacks. */
export interface EngineRun {
  /** Returns whether an engine that plans without a refresh is applying. By default, it returns `no`. */
  readonly getApplyPhase?: () => ApplyPhase;
  /** Whether that result is only derived from a command that both plans and applies. */
  readonly isPhaseGuessed?: boolean;
  /** Whether this walk may be a plan of every configured instance, so that a destroy can wait for some of them. */
  readonly plansEverything?: boolean;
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
  /** It is absent for the embedded engine, which decides on removals once its plan is complete. */
  readonly otherPlans: OtherPlans | undefined;
  readonly #run: EngineRun;
  #hasRefreshed = false;
  #hasApplied = false;
  readonly #corrections = new Map<string, PriorCorrection>();
  readonly #warnings = new Set<string>();

  constructor(run: EngineRun = {}, waits?: OtherPlansOptions) {
    this.#run = run;
    this.otherPlans = waits && new OtherPlans(this.removals, waits);
  }

  /** Whether an external engine is planning again as part of an apply. */
  get applyPhase(): ApplyPhase {
    return this.#hasRefreshed ? "no" : (this.#run.getApplyPhase?.() ?? "no");
  }

  /**
   * Whether the destroys that are planned now belong to an apply, which only plans those of replaced objects. This does not
   * depend on a refresh, because Terraform may plan a destroy without one.
   */
  get isReplanningDestroys(): boolean {
    return this.#run.isPhaseGuessed ? this.#hasApplied : this.applyPhase === "yes";
  }

  /** Records a refresh, which proves that the walk is not an apply. */
  recordRefresh(): void {
    this.#hasRefreshed = true;
  }

  /** Records a request for a change, which proves that the walk is an apply. */
  recordApply(): void {
    this.#hasApplied = true;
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
