/** @module Finds the claims on an object, on the objects that contain it, and on its parts. */
import { type ClaimKey, serializeClaimKey } from "../../resources/framework/claim.ts";
import { groupBy } from "../../values/group-by.ts";

/** An object on one host. */
interface ClaimedObject {
  readonly host: string;
  readonly key: ClaimKey;
}

const getLookupKey = ({ host, key }: ClaimedObject): string => `${serializeClaimKey(key)} ${host}`;

/** Returns the lookup keys of an object's ancestors, from the outermost inwards, followed by its own. */
export const listLookupKeys = ({ host, key }: ClaimedObject): readonly string[] =>
  key.map((_, i) => getLookupKey({ host, key: key.slice(0, i + 1) }));

/** Returns a function that finds the claims on a given object, or on an object that contains it. */
export function indexEnclosingClaims<C extends ClaimedObject>(claims: readonly C[]) {
  const byKey = groupBy(claims, getLookupKey);
  return (object: ClaimedObject): readonly C[] =>
    listLookupKeys(object).flatMap((key) => byKey.get(key) ?? []);
}

/** Returns a function that finds the claims on a given object, or on a part of it. */
export function indexContainedClaims<C extends ClaimedObject>(claims: readonly C[]) {
  const byAncestor = groupBy(
    claims.flatMap((claim) => listLookupKeys(claim).map((ancestor) => ({ ancestor, claim }))),
    ({ ancestor }) => ancestor,
  );
  return (object: ClaimedObject): readonly C[] =>
    (byAncestor.get(getLookupKey(object)) ?? []).map(({ claim }) => claim);
}
