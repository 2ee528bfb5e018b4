/**
 * @module Remembers the changes that the provider has planned so far. OpenTofu and Terraform plan one instance at a time,
 * so each problem is reported for the instance that is planned second.
 *
 * The provider cannot keep a shared object. OpenTofu starts a new provider process for the apply and does not call it for
 * unchanged resources, so failing the plan is the only way to prevent the deletion.
 */
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { isNull } from "../../values/value.ts";
import { createConflictCheck } from "../conflicts/find-conflicts.ts";
import { removalDeletesData } from "../objects/data-loss-warning.ts";
import { isAliasOnlyChange, type ManagedObject, ManagedObjectRegistry } from "../objects/object-claims.ts";
import { removesObject } from "../objects/object-removal.ts";
import type { Change } from "./change.ts";
import { describeObject } from "./describe-object.ts";
import { toManagedObject } from "./instance-views.ts";
import { createMemberCheck } from "./list-item-removal-warnings.ts";

/** An index of changes that arrive in any order. Each one is compared only with those on the same objects. */
export class PartialView {
  readonly #objects = new ManagedObjectRegistry();
  readonly #checkMembers = createMemberCheck();

  /** Records the planned object of a change, and returns its conflicts with the earlier ones. */
  readonly addConflicts = createConflictCheck();

  /** Records what a change declares and removes, and reports the removals of anything that is still declared. */
  addHazards(change: Change): readonly Diagnostic[] {
    const diagnostics: Diagnostic[] = [];
    if (change.decision.keeps === undefined && removesObject(change) === "yes") {
      const removed = { ...toManagedObject(change, "before"), address: change.resource };
      diagnostics.push(...diagnoseRemovalConflicts([removed], this.#objects.remove(removed)));
    }
    if (!isNull(change.after)) {
      const declared = { ...toManagedObject(change, "after"), address: change.resource };
      diagnostics.push(...diagnoseRemovalConflicts(this.#objects.declare(declared), [declared]));
    }
    const forMembers = this.#checkMembers(change);
    return diagnostics.length > 0 ? diagnostics : forMembers;
  }
}

/**
 * Reports the removal of host objects that another resource instance still declares. The diagnostic is an error if the
 * removal would delete data, and a warning otherwise.
 */
const diagnoseRemovalConflicts = (removals: readonly ManagedObject[], declared: readonly ManagedObject[]) =>
  removals.flatMap((removed): readonly Diagnostic[] => {
    const holder = declared.find((one) => one.address !== removed.address || isAliasOnlyChange(removed, one));
    if (holder === undefined) return [];
    const [old, kept] = [removed, holder].map(({ type, planned }) => describeObject(type.name, planned));
    const owner = holder.address === removed.address ? "its replacement" : "another instance";
    const problem = `This plan removes ${old} and deletes it from the host, but ${owner} still declares the same object as ${kept}.`;
    const advice = `To keep the object, apply the change with "conn3x apply -engine=tofu" (or -engine=terraform). Alternatively, undo the change, set on_remove = "keep" on the old instance, apply, and then make the change again. If the instance was only renamed, add a moved block.`;
    return removalDeletesData(removed.type.name, removed.planned)
      ? [
          errorDiagnostic(
            "declared-object-deletion",
            "Cannot delete an object that is still declared",
            `${problem} Its data would be lost. ${advice}`,
          ),
        ]
      : [
          warningDiagnostic(
            "declared-object-may-be-deleted",
            "Object that is still declared may be deleted",
            `${problem} It may be missing until the next apply. ${advice}`,
          ),
        ];
  });
