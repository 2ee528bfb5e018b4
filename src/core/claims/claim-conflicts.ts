/** @module Detects steps whose claims cannot hold at the same time, so that they would never converge (G1). */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Claim, ClaimKey } from "../../resources/framework/claim.ts";
import { at } from "../../values/path.ts";
import {
  areUnchanged,
  describeInstance,
  diagnosticLocation,
  type PlannedInstance,
} from "../objects/planned-instance.ts";
import { indexEnclosingClaims, listLookupKeys } from "./claim-index.ts";
import { type Claimant, getAccountClaims, getClaims, type InstanceClaim } from "./instance-claims.ts";

type PlannedClaim = InstanceClaim<PlannedInstance>;

/** Checks whether a claim restricts the parts of its object. */
const coversParts = ({ value, scope }: Claim): boolean => value === null || scope !== undefined;

/**
 * Returns the keys under which an index stores an instance (`known`), and the keys of the instances whose claims may
 * contradict its own (`lookups`). Claims on sibling objects, such as grants on two tables, never meet. Neither do claims
 * that only require an object to exist, such as the owner of a thousand files.
 */
export function getClaimIndexKeys(instance: Claimant): Record<"known" | "lookups", readonly string[]> {
  const keys = [...getClaims(instance), ...getAccountClaims(instance)].map((claim) => {
    const path = listLookupKeys(claim);
    const own = path.at(-1)!;
    const valued = typeof claim.value === "string" ? [`value of ${own}`] : [];
    return {
      known: [
        ...valued,
        ...path.map((key) => `within ${key}`),
        ...(coversParts(claim) ? [`covers ${own}`] : []),
      ],
      lookups: [
        ...valued,
        ...path.map((key) => `covers ${key}`),
        ...(coversParts(claim) ? [`within ${own}`] : []),
      ],
    };
  });
  return { known: keys.flatMap(({ known }) => known), lookups: keys.flatMap(({ lookups }) => lookups) };
}

/** Returns one error for each pair of instances with contradicting claims. */
export function findClaimConflicts(instances: readonly PlannedInstance[]): readonly Diagnostic[] {
  const declared = instances.flatMap(getClaims);
  // Most steps need an account, so those claims are only collected if a step could contradict them.
  const removesObject = declared.some(({ value }) => value === null);
  const claims = removesObject ? [...declared, ...instances.flatMap(getAccountClaims)] : declared;
  const findEnclosing = indexEnclosingClaims(declared);
  const findRestricting = indexEnclosingClaims(
    declared.filter((claim) => claim.value !== undefined || coversParts(claim)),
  );
  const reported = new Map<PlannedInstance, Set<PlannedInstance>>();
  return claims.flatMap((inner) => {
    const outer = findRestricting(inner).find(
      (other) =>
        other.instance !== inner.instance &&
        !areUnchanged(other.instance, inner.instance) &&
        !reported.get(inner.instance)?.has(other.instance) &&
        !reported.get(other.instance)?.has(inner.instance) &&
        contradicts(other, inner, findEnclosing),
    );
    if (outer === undefined) return [];
    reported.set(inner.instance, (reported.get(inner.instance) ?? new Set()).add(outer.instance));
    return [claimConflictError(outer, inner)];
  });
}

/** Checks whether a claim rules out another claim on the same object or on a part of it. */
function contradicts(
  outer: PlannedClaim,
  inner: PlannedClaim,
  findEnclosing: (claim: PlannedClaim) => readonly PlannedClaim[],
): boolean {
  const isAbsent = inner.value === null;
  if (outer.value === null) return !isAbsent;
  const differs = outer.value !== undefined && inner.value !== undefined && outer.value !== inner.value;
  if (outer.key.length === inner.key.length) return isAbsent || differs;
  if (outer.scope === "recursive") return differs;
  const isListed = ({ instance, key }: PlannedClaim) =>
    instance === outer.instance && key.length === inner.key.length;
  return outer.scope === "exclusive" && !isAbsent && !findEnclosing(inner).some(isListed);
}

/** Describes a key from the innermost object outwards, such as `member alice of group adm`. */
const describeKey = (key: ClaimKey): string =>
  key
    .map((segment) => segment.replace(":", " ").trimEnd())
    .reverse()
    .join(" of ");

function describeContradiction(outer: PlannedClaim, inner: PlannedClaim, object: string): string {
  const [first, second] = [describeInstance(outer.instance), describeInstance(inner.instance)];
  if (outer.value === null) return `${second} requires ${object}, but ${first} removes it`;
  if (inner.value === null) return `${first} requires ${object}, but ${second} removes it`;
  if (outer.scope === "exclusive" && outer.key.length < inner.key.length)
    return `${second} requires ${object}, but the setting "${outer.setting}" of ${first} is a complete list that omits it`;
  return `${first} and ${second} require different values for ${object}`;
}

function claimConflictError(outer: PlannedClaim, inner: PlannedClaim): Diagnostic {
  const isSensitive = [outer, inner].some(({ instance }) =>
    instance.marks.some(({ path: [step] }) => step === undefined || !isSecretOnly(instance, step)),
  );
  const object = isSensitive ? "the same object" : describeKey(inner.key);
  const problem = describeContradiction(outer, inner, object);
  return errorDiagnostic(
    "conflicting-claims",
    "Steps contradict each other",
    `On ${inner.hostName}, ${problem}. The host cannot satisfy both steps. Make their settings agree, or manage the object in only one step.`,
    { ...diagnosticLocation(inner.instance), attribute: at(inner.setting) },
  );
}

/** Checks whether a sensitive path starts at a setting that is never part of a key: the login or a declared secret. */
const isSecretOnly = ({ type }: PlannedInstance, step: PlannedInstance["marks"][number]["path"][number]) =>
  "attribute" in step &&
  (step.attribute === "ssh" || type.schema.attributes[step.attribute]?.sensitive === true);
