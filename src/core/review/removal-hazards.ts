/** @module Keeps or refuses the removals of anything that is still declared, for an engine that plans one instance at a time. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getEndpoint, getSshBlock } from "../../host/login/index.ts";
import { includesKey, type Key, subtractKeys } from "../../model/key.ts";
import { sharedAccount } from "../../resources/framework/ownership.ts";
import { kinds } from "../../resources/index.ts";
import { isNull, type Value } from "../../values/value.ts";
import { removalDeletesData } from "../objects/data-loss-warning.ts";
import { describeStoredHost } from "../objects/describe-stored-host.ts";
import { isKeptOnRemoval, removesObject } from "../objects/object-removal.ts";
import type { DeclaredStep, ReleasedObject } from "../ownership/declared-objects.ts";
import { DeclaredObjects, findReleasedObject, mayRenameData } from "../ownership/declared-objects.ts";
import type { Change } from "./change.ts";
import { describeObject } from "./describe-object.ts";
import { decideVerdict } from "./retain-shared.ts";

/** The objects that the changes of a plan declare and give up. */
export class RemovalHazards {
  /** Whether the apply has begun. It only plans changing instances, which restore anything but data. */
  isApplying = false;
  readonly #hosts = new Map<string | undefined, { declared: DeclaredObjects; released: ReleasedObject[] }>();

  /** Returns the keys that a destroy must keep for the changes that have been added so far. */
  findKept(destroy: Change): readonly Key[] {
    // Equal instances have the same description, which would make them count as one instance.
    const released = findReleasedObject({ ...destroy, subject: { address: "" } });
    if (released === undefined) return [];
    const verdict = decideVerdict(released, this.#getHost(destroy.before).declared);
    return verdict?.kept ?? [];
  }

  /** Records a change. If it conflicts with a removal, the error is returned for the change that comes second. */
  add(change: Change): readonly Diagnostic[] {
    const hazards: Diagnostic[] = [];
    const own = change.decision.keeps === undefined ? findReleasedObject(change) : undefined;
    if (own !== undefined && (!this.isApplying || removalDeletesData(change.type, change.before))) {
      const { declared, released } = this.#getHost(change.before);
      hazards.push(...listHazards(own, declared));
      released.push(own);
    }
    if (isNull(change.after)) return hazards;
    const { declared, released } = this.#getHost(change.after);
    declared.add(change);
    if (released.length === 0) return hazards;
    const added = new DeclaredObjects([change]);
    return [...hazards, ...released.flatMap((one) => listHazards(one, added))];
  }

  #getHost(object: Value) {
    const host = getEndpoint(getSshBlock(object));
    return this.#hosts.getOrInsertComputed(host, () => ({ declared: new DeclaredObjects(), released: [] }));
  }
}

function listHazards(released: ReleasedObject, declared: DeclaredObjects): readonly Diagnostic[] {
  const holder = findHolder(released, declared);
  return holder === undefined ? [] : [stillDeclaredError(released.change, holder.change)];
}

/** Returns a step that would lose its object, or a part of it. */
function findHolder(released: ReleasedObject, declared: DeclaredObjects): DeclaredStep | undefined {
  const { change, parts } = released;
  const { type, before, priorPrivate, kept: settled = [] } = change;
  const removes = removesObject(change);
  if (removes === "possibly" && isKeptOnRemoval(type, before, priorPrivate!)) return undefined;
  const { successor, kept } = declared.release(released, (other) => {
    const isItself = other.resource === change.resource;
    if (isItself && !mayRenameData(released, other)) return false;
    // The provider sees a changing instance again during the apply, where an update keeps or restores its object.
    return removes === "yes" || other.decision.action === "none";
  });
  // An update leaves the previous object of a kind that is kept by default, such as a package.
  const deletesWhole =
    removes === "no"
      ? released.isWhole && kinds.get(type)!.schema.attributes.on_remove?.default !== "keep"
      : !includesKey(settled, sharedAccount);
  const sharesOnlyParts = successor?.shares === "entry" && (parts.length > 0 || settled.length > 0);
  if (deletesWhole && successor !== undefined && !sharesOnlyParts) return successor.step;
  const deleted = subtractKeys(parts, settled);
  return kept.find(({ key }) => includesKey(deleted, key))?.step;
}

function stillDeclaredError(removed: Change, holder: Change): Diagnostic {
  const { type, before, resource } = removed;
  const owner = holder.resource === resource ? "its replacement" : "another instance";
  const loss = removalDeletesData(type, before) ? " Its data would be lost." : "";
  const alternative =
    removesObject(removed) === "no"
      ? "Alternatively, also rename the edited step without a moved block, so that the plan removes it and adds a new one."
      : 'If the instance was only renamed, add a moved block. Alternatively, undo the change, set on_remove = "keep" on the old instance, apply, and then make the change again.';
  return errorDiagnostic(
    "declared-object-deletion",
    "Cannot delete an object that is still declared",
    `This plan would delete ${describeObject(type, before)} or a part of it from ${describeStoredHost(before)}, but ${owner} still declares it as ${describeObject(holder.type, holder.after)}.${loss} To keep it, apply the change with "conn3x apply -engine=tofu" (or -engine=terraform). ${alternative}`,
  );
}
