/** @module Detects steps whose claims cannot hold at the same time, so that they would never converge (G1). */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { type ClaimKey, serializeClaimKey } from "../../resources/framework/claim.ts";
import { groupBy } from "../../values/group-by.ts";
import { at } from "../../values/path.ts";
import { describeInstance, diagnosticLocation, type PlannedInstance } from "../objects/planned-instance.ts";
import { type Claimant, getClaims, type InstanceClaim } from "./instance-claims.ts";

type PlannedClaim = InstanceClaim<PlannedInstance>;

const lookupKey = (host: string, key: ClaimKey): string => `${serializeClaimKey(key)} ${host}`;

/**
 * Returns the keys under which an index stores an instance (`known`), and the keys of the instances whose claims may
 * contradict its own (`lookups`). Claims on sibling objects, such as grants on two tables, never meet.
 */
export function getClaimIndexKeys(instance: Claimant): Record<"known" | "lookups", readonly string[]> {
  const keys = getClaims(instance).map(({ host, key, value, scope }) => {
    const own = lookupKey(host, key);
    const ancestors = key.slice(1).map((_, i) => lookupKey(host, key.slice(0, i + 1)));
    const coversParts = value === null || scope !== undefined;
    return {
      known: [own, ...ancestors.map((ancestor) => `below ${ancestor}`)],
      lookups: [own, ...ancestors, ...(coversParts ? [`below ${own}`] : [])],
    };
  });
  return { known: keys.flatMap(({ known }) => known), lookups: keys.flatMap(({ lookups }) => lookups) };
}

/** Returns a function that finds the claims on the same object as a given claim, or on an object that contains it. */
function indexClaims<I extends Claimant>(claims: readonly InstanceClaim<I>[]) {
  const byKey = groupBy(claims, ({ host, key }) => lookupKey(host, key));
  return ({ host, key }: InstanceClaim<I>): readonly InstanceClaim<I>[] =>
    key.flatMap((_, i) => byKey.get(lookupKey(host, key.slice(0, i + 1))) ?? []);
}

/** Returns one error for each pair of instances with contradicting claims. */
export function findClaimConflicts(instances: readonly PlannedInstance[]): readonly Diagnostic[] {
  const claims = instances.flatMap(getClaims);
  const findEnclosing = indexClaims(claims);
  const reported = new Map<PlannedInstance, Set<PlannedInstance>>();
  return claims.flatMap((inner) => {
    const enclosing = findEnclosing(inner);
    const outer = enclosing.find(
      (other) =>
        other.instance !== inner.instance &&
        !reported.get(inner.instance)?.has(other.instance) &&
        !reported.get(other.instance)?.has(inner.instance) &&
        contradicts(other, inner, enclosing),
    );
    if (outer === undefined) return [];
    reported.set(inner.instance, (reported.get(inner.instance) ?? new Set()).add(outer.instance));
    return [claimConflictError(outer, inner)];
  });
}

/**
 * Checks whether a claim rules out another claim on the same object or on a part of it.
 *
 * @param enclosing all claims on the key of `inner` and on its ancestors
 */
function contradicts(outer: PlannedClaim, inner: PlannedClaim, enclosing: readonly PlannedClaim[]): boolean {
  const isAbsent = inner.value === null;
  if (outer.value === null) return !isAbsent;
  const differs = outer.value !== undefined && inner.value !== undefined && outer.value !== inner.value;
  if (outer.key.length === inner.key.length) return isAbsent || differs;
  if (outer.scope === "recursive") return differs;
  const isListed = ({ instance, key }: PlannedClaim) =>
    instance === outer.instance && key.length === inner.key.length;
  return outer.scope === "exclusive" && !isAbsent && !enclosing.some(isListed);
}

/**
 * Returns a function that finds the declared instance whose recursive claim already requires everything that a removed
 * instance claims. Deleting the removed instance's object would undo part of that claim.
 */
export function createCoveringClaimFinder<I extends Claimant>(
  declared: readonly I[],
): (removed: I) => I | undefined {
  const findEnclosing = indexClaims(declared.flatMap(getClaims).filter(({ scope }) => scope === "recursive"));
  return (removed) =>
    getClaims(removed)
      .flatMap((claim) =>
        findEnclosing(claim).filter(
          ({ key, value }) => key.length < claim.key.length && value === claim.value,
        ),
      )
      .at(0)?.instance;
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
    `On ${inner.hostName}, ${problem}. The steps would revert each other's changes in every run. Make their settings agree, or manage the object in only one step.`,
    { ...diagnosticLocation(inner.instance), attribute: at(inner.setting) },
  );
}

/** Checks whether a sensitive path starts at a setting that is never part of a key: the login or a declared secret. */
const isSecretOnly = ({ type }: PlannedInstance, step: PlannedInstance["marks"][number]["path"][number]) =>
  "attribute" in step &&
  (step.attribute === "ssh" || type.schema.attributes[step.attribute]?.sensitive === true);
