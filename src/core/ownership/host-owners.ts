/** @module Follows the objects of one host through a run, so that each apply finds the steps that claim a key now. */
import { CreatedKeys, directoryKey, listDirectories } from "../../model/created-keys.ts";
import type { Step } from "../../model/host-model.ts";
import { HostModel } from "../../model/host-model.ts";
import type { RealNames } from "../../resources/framework/fact-query.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { isDeclaredAbsent } from "../../resources/framework/settings.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { memoize } from "../../values/memoize.ts";
import { getFields } from "../../values/nested-values.ts";
import { isNull } from "../../values/value.ts";
import type { Value } from "../../values/value-representation.ts";
import { decideStoredRemoval } from "../objects/object-removal.ts";
import type { PrivateData } from "../stored/private-data.ts";
import { lastApplied } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { listOwnerClaims } from "./owner-claims.ts";

/** One instance at the moment when the provider has planned, applied or deleted it. */
export interface RecordedInstance {
  readonly kind: StepKind;
  /** The stored object, or null for a create. */
  readonly prior: Value;
  /** The planned or applied object, or null for a delete. */
  readonly planned: Value;
  /** The private data of the stored object, or of the result of the apply. */
  readonly data: PrivateData;
  /**
   * - `forgotten`: a planned delete that leaves the object on the host regardless of its settings.
   * - `adopted`: a create that found its object up to date.
   * - `missing`: the refresh did not find the stored object.
   */
  readonly stage: "planned" | "forgotten" | "adopted" | "applied" | "deleted" | "missing";
}

/** A stored or planned object in the model of its host. */
export interface Owner extends Step {
  /** Stands for the instance, because the plugin protocol has no addresses. It is undefined for a planned create. */
  readonly revision: unknown;
  /**
   * - `declared`: the configuration has the object.
   * - `written`: the same, and no instance has applied it more recently.
   * - `leaving`: it awaits its update or removal, so it only keeps directories.
   * - `abandoned`: it stays on the host without a step, so it only keeps its own directory.
   */
  status: "declared" | "written" | "leaving" | "abandoned";
}

/** Returns the value that {@link Owner.revision} has for a stored object. */
export const getOwnerRevision = (stored: Value): unknown => getFields(stored)?.get("revision")?.data;

/** The claims and the created keys of the instances on one host. */
export class HostOwners {
  readonly model = new HostModel<Owner>();
  readonly created = new CreatedKeys();
  /** The members of the model, by resource type and ID. */
  readonly #byObject = new Map<string, Set<Owner>>();
  #count = 0;

  /** Takes in the instances that have been recorded since the last call. */
  update(instances: readonly RecordedInstance[], realNames: RealNames): this {
    while (this.#count < instances.length) {
      const instance = instances[this.#count]!;
      this.#count++;
      this.#add(instance, realNames);
    }
    return this;
  }

  #add({ kind, prior, planned, data, stage }: RecordedInstance, realNames: RealNames): void {
    const getClaims = memoize((object: Value) => listOwnerClaims(kind, object, { realNames }));
    const revision = getOwnerRevision(prior);
    const insert = (object: Value, status: Owner["status"], ownRevision = revision) => {
      const owner = {
        claims: getClaims(object),
        status,
        revision: ownRevision,
        isCertain: true,
        isChanging: status !== "written",
      };
      this.#find(kind, object).add(owner);
      this.model.add(owner);
    };
    const shareCreatedKeys = (object: Value) => {
      const settings = plainObject(object);
      // The user has released a kept object from Conn3x's ownership.
      if (settings.on_remove !== "keep")
        this.created.add(isDeclaredAbsent(settings) ? [] : getClaims(object), data.created);
    };

    // A record replaces the earlier ones of its instance. A deletion ends the object for every instance.
    for (const object of [prior, planned])
      this.#remove(kind, object, (owner) => stage === "deleted" || owner.revision === revision);

    switch (stage) {
      case "deleted":
        this.created.delete(getClaims(prior));
        return;
      case "missing":
        // The directories must pass to the instance that creates the object again.
        this.created.add([], listDirectories(data.created).map(directoryKey));
        return;
      case "applied":
      case "adopted":
        for (const owner of this.#find(kind, planned))
          if (owner.status === "written") owner.status = "declared";
        insert(planned, "written", getOwnerRevision(planned));
        shareCreatedKeys(planned);
        return;
      case "planned":
      case "forgotten": {
        if (!isNull(planned)) insert(planned, "declared");
        if (isNull(prior) || wasSkipped(getFields(prior))) return;
        if (stage === "planned") shareCreatedKeys(lastApplied(prior, data));
        if (prior === planned) return;
        if (stage === "forgotten") {
          insert(prior, "abandoned");
          return;
        }
        const { outcome, reason } = decideStoredRemoval(kind, plainObject(prior), data, planned);
        if (reason !== "no_object") insert(prior, outcome === "keep" ? "abandoned" : "leaving");
      }
    }
  }

  #remove(kind: StepKind, object: Value, isOutdated: (owner: Owner) => boolean): void {
    const owners = this.#find(kind, object);
    for (const owner of owners)
      if (isOutdated(owner)) {
        owners.delete(owner);
        this.model.remove(owner);
      }
  }

  #find({ type }: StepKind, object: Value): Set<Owner> {
    const name = `${type} ${String(getFields(object)?.get("id")?.data)}`;
    return this.#byObject.getOrInsertComputed(name, () => new Set());
  }
}
