/**
 * @module Converts an instance to a step of the host model, with its drift policy applied. Ownership and forecasts do
 * not depend on that policy, so they use `listOwnerClaims` and `getExtent` instead.
 */
import { type Claim, isFilePart, isIdClaim } from "../../model/claim.ts";
import type { Step, StepOrder } from "../../model/host-model.ts";
import { getKeyPath, getProperty } from "../../model/key.ts";
import { kinds } from "../../resources/index.ts";
import { parseDriftPolicy } from "../../revision/drift-policy.ts";
import { isUpToDate } from "../../revision/forecast.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { isConfigurable, type ResourceSchema } from "../../values/schema/schema.ts";
import type { Change } from "../review/change.ts";
import { enforcedSettings } from "./enforced-settings.ts";
import { listClaims } from "./list-claims.ts";

/** An instance that stays in the configuration. It has no decision if it has only been validated. */
export type DeclaredInstance = Pick<
  Change,
  | "type"
  | "after"
  | "marks"
  | "subject"
  | "resource"
  | "range"
  | "realNames"
  | "wanted"
  | "deliveredFiles"
  | "currentFiles"
  | "addSecrets"
> &
  Partial<Pick<Change, "before" | "decision">> & {
    readonly predecessors?: StepOrder["predecessors"] | undefined;
  };

/** A step of the host model, with the instance that it stands for. */
export interface ModelStep<I = DeclaredInstance> extends Step {
  readonly instance: I;
}

/** Returns the step for the planned object of an instance. It has no claims if the instance is skipped. */
export function toModelStep<I extends DeclaredInstance>(instance: I): ModelStep<I> {
  const { after, resource, predecessors } = instance;
  const when = getFields(after)?.get("when");
  return {
    instance,
    claims: listModelClaims(instance),
    isCertain: when === undefined || isWhollyKnown(when),
    isChanging: mayChangeHost(instance),
    order: predecessors && { resource, predecessors },
  };
}

function listModelClaims(instance: DeclaredInstance): readonly Claim[] {
  const { type, after, decision, realNames, addSecrets } = instance;
  const kind = kinds.get(type);
  if (kind?.role !== "step" || wasSkipped(getFields(after)) || decision?.isSuspended) return [];
  const claims = listClaims(kind, after, { realNames, addSecrets, isNew: createsObject(instance) });
  return applyDriftPolicy(kind.schema, instance, claims);
}

/** Checks whether an instance may have work to do. Otherwise, the host was found to satisfy it. */
export const mayChangeHost = ({ decision }: DeclaredInstance): boolean =>
  decision === undefined || (decision.action !== "none" && !isUpToDate(decision));

/** Checks whether the plan creates the object of an instance. That includes a step whose `when` has become true. */
export function createsObject({
  decision,
  before,
}: Pick<DeclaredInstance, "decision" | "before">): boolean | undefined {
  if (decision === undefined) return undefined;
  if (decision.found !== undefined) return false;
  if (decision.action === "create" || decision.action === "replace") return true;
  return before !== undefined && wasSkipped(getFields(before));
}

/** Drops the claims whose values were only read from the host, and marks those whose drift is not reverted. */
function applyDriftPolicy(
  schema: ResourceSchema,
  { after, wanted = enforcedSettings(schema, after) }: DeclaredInstance,
  all: readonly Claim[],
): readonly Claim[] {
  const fields = getFields(after)!;
  const { mode, ignore } = parseDriftPolicy(fields);
  const revertsDrift = mode === "enabled" && (!fields.has("drift") || isWhollyKnown(fields.get("drift")!));
  const ignoredGroups = [...ignore].flatMap((name) => schema.attributes[name]?.oneOf ?? []);
  const isEnforced = (claim: Claim): boolean => {
    const { key, setting } = claim;
    const { identity, oneOf, computed } = schema.attributes[setting] ?? {};
    const property = getProperty(key);
    // The object as a whole, and its edit of a file, depend on all settings.
    if (isIdClaim(claim) || isFilePart(claim)) return revertsDrift && ignore.size === 0;
    // No drift policy lets a step work on a path of another file type.
    const isOnFileType = property === undefined || property === "type";
    if (identity && isOnFileType && getKeyPath(key) !== undefined) return true;
    if (computed) return revertsDrift && wanted.has(setting);
    return revertsDrift && !ignore.has(setting) && !ignoredGroups.some((group) => group === oneOf);
  };
  const isFromHost = ({ setting }: Claim): boolean => {
    const attribute = schema.attributes[setting];
    return attribute?.computed === true && isConfigurable(attribute) && !wanted.has(setting);
  };
  const apply = (claims: readonly Claim[]): readonly Claim[] =>
    claims
      .filter((claim) => !isFromHost(claim))
      .map((claim) => (isEnforced(claim) ? claim : { ...claim, isInitialOnly: true }))
      .map((claim) => {
        const { entries } = claim;
        return entries
          ? { ...claim, entries: { ...entries, claim: (name, key) => apply(entries.claim(name, key)) } }
          : claim;
      });
  return apply(all);
}
