/**
 * @module Guards against data loss when users run OpenTofu or Terraform directly. The plan warns about every change
 * that deletes data, and reports when destroying one resource would delete a host object that another resource still
 * manages.
 *
 * `conn3x apply` can keep such an object, but the provider cannot. OpenTofu starts a new provider process for the apply
 * and does not call it for unchanged resources, so failing the plan is the only way to prevent the deletion.
 */

import {
  describeDataLoss,
  isAliasOnlyChange,
  type ManagedObject,
  ManagedObjectRegistry,
  type PlanRequest,
  type PlanResponse,
  type Provider,
  type RealNames,
  removalDeletesData,
  removesObject,
} from "../src/core/index.ts";
import {
  type Diagnostic,
  errorDiagnostic,
  hasErrors,
  warningDiagnostic,
} from "../src/diagnostics/diagnostic.ts";
import { getPath } from "../src/values/nested-values.ts";
import { at } from "../src/values/path.ts";
import { isNull, type Value } from "../src/values/value.ts";
import { valueKey } from "../src/values/value-lookup-key.ts";
import { hostObjectKey } from "./conflict-checks.ts";
import { createMemberCheck } from "./list-item-removal-warnings.ts";
import { createWeakeningCheck } from "./weakening-warnings.ts";

/**
 * Wraps a provider so that its plans report these hazards: changes that delete data or weaken a host, and the removal of a host object
 * that another resource instance still declares.
 */
export function guardRemovals(provider: Provider): Provider {
  let claims = new ManagedObjectRegistry();
  let checkMembers = createMemberCheck();
  let checkWeakening = createWeakeningCheck();
  const namesFromReads = new Map<string, RealNames>();
  const managedObject = (request: PlanRequest, object: Value, reported?: RealNames): ManagedObject => {
    const { type, config } = request;
    const realNames = reported ?? namesFromReads.get(hostObjectKey(type, object));
    return {
      type: { name: type, schema: provider.schema.resources.get(type)! },
      planned: object,
      // The plugin protocol does not send resource addresses, so the configuration value serves as the instance's
      // identity. A replacement is planned twice, and both calls have the same configuration.
      address: valueKey(config),
      ...(realNames && { realNames }),
    };
  };
  /**
   * Fetches other names for an object that will be destroyed, such as its path with symlinks resolved. The refresh may
   * not have provided them, because Terraform can plan a destroy before refreshing and `-refresh=false` skips the
   * refresh.
   */
  const namesOfDestroyed = async ({ type, prior, config, priorPrivate }: PlanRequest) => {
    if (!isNull(config) || namesFromReads.has(hostObjectKey(type, prior)) || !removalDeletesData(type, prior))
      return undefined;
    return (await provider.readResource({ type, current: prior, private: priorPrivate, isEnding: true }))
      .realNames;
  };
  const check = async (request: PlanRequest, { decision, planned, realNames }: PlanResponse) => {
    const { type, prior } = request;
    const change = { type, decision, before: prior, after: planned };
    const diagnostics: Diagnostic[] = [];
    const removes = decision.keeps === undefined && removesObject(change) === "yes";
    const loss = describeDataLoss(change);
    if (loss !== undefined) diagnostics.push(dataLossWarning(type, removes ? prior : planned, loss));
    if (removes) {
      const removed = managedObject(request, prior, await namesOfDestroyed(request));
      diagnostics.push(...diagnoseRemovalConflicts([removed], claims.remove(removed)));
    }
    if (!isNull(planned)) {
      const declared = managedObject(request, planned, realNames);
      diagnostics.push(...diagnoseRemovalConflicts(claims.declare(declared), [declared]));
    }
    const memberDiagnostics = checkMembers(change);
    // If the resource as a whole already has a diagnostic, omit the warnings about its list entries, such as authorized
    // keys.
    return [...(diagnostics.length > 0 ? diagnostics : memberDiagnostics), ...checkWeakening(change)];
  };
  return {
    ...provider,
    configure(config) {
      // OpenTofu configures the provider at the start of each plan or apply phase, so forget the resources that were
      // recorded in the previous phase.
      claims = new ManagedObjectRegistry();
      checkMembers = createMemberCheck();
      checkWeakening = createWeakeningCheck();
      return provider.configure(config);
    },
    async readResource(request) {
      const response = await provider.readResource(request);
      if (response.realNames !== undefined)
        namesFromReads.set(hostObjectKey(request.type, response.state), response.realNames);
      return response;
    },
    async planResource(request) {
      const response = await provider.planResource(request);
      if (hasErrors(response.diagnostics)) return response;
      return { ...response, diagnostics: [...response.diagnostics, ...(await check(request, response))] };
    },
  };
}

/**
 * Formats an object's type and ID for messages, as in `conn3x_file "/etc/motd"`. This is needed because OpenTofu does
 * not show the address of a resource that was removed from the configuration.
 */
function objectName(type: string, object: Value): string {
  const id = getPath(object, at("id"))?.data;
  return typeof id === "string" ? `${type} "${id}"` : type;
}

/**
 * Creates the warning for a change that deletes data. The summary includes the object's name, because OpenTofu and
 * Terraform collapse warnings that have the same summary.
 */
const dataLossWarning = (type: string, object: Value, loss: string): Diagnostic =>
  warningDiagnostic(
    "data-will-be-deleted",
    `Data will be deleted: ${objectName(type, object)}`,
    `When this plan is applied, ${loss}. If you need the data, back it up or do not apply this plan.`,
  );

/**
 * Reports the removal of host objects that another resource instance still declares. The diagnostic is an error if the
 * removal would delete data, and a warning otherwise.
 */
const diagnoseRemovalConflicts = (removals: readonly ManagedObject[], declared: readonly ManagedObject[]) =>
  removals.flatMap((removed): readonly Diagnostic[] => {
    const holder = declared.find((one) => one.address !== removed.address || isAliasOnlyChange(removed, one));
    if (holder === undefined) return [];
    const [old, kept] = [removed, holder].map(({ type, planned }) => objectName(type.name, planned));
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
