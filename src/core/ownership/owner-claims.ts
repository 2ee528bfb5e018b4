/** @module Lists the claims by which ownership is decided. */
import type { Claim } from "../../model/claim.ts";
import { getConfiguredKey } from "../../model/claim.ts";
import { isPathKey, isSameKey, pathKey, propertyKey } from "../../model/key.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { isNull } from "../../values/value.ts";
import type { Value } from "../../values/value-representation.ts";
import type { ClaimsOptions } from "../claims/list-claims.ts";
import { listDeclaredClaims } from "../claims/list-claims.ts";
import { removalDeletesData } from "../objects/data-loss-warning.ts";
import { listObjectIds } from "../objects/object-identity.ts";
import { aliasKey } from "../read/canonical-names.ts";

/**
 * Returns the claims of an object under every name that it has. Another instance may only know the configured name, as
 * with `-refresh=false`, and a missed match would delete its object. The result is empty for a null or skipped object.
 */
export function listOwnerClaims(
  kind: StepKind,
  object: Value,
  options: ClaimsOptions = {},
): readonly Claim[] {
  if (isNull(object) || wasSkipped(getFields(object))) return [];
  const { realNames } = options;
  const id = String(getFields(object)!.get("id")?.data);
  const alias = realNames?.[aliasKey(id)];
  const aliases = alias === undefined ? undefined : { [id]: alias };
  const ids = [undefined, realNames, aliases].flatMap((names) => listObjectIds(kind.schema, object, names));
  const declared = listDeclaredClaims(kind, object, options);
  const claims = [
    // The entries of a directory keep nothing, because the step that delivers them restores them.
    ...declared.map((claim) => (claim.entries ? { ...claim, entries: undefined } : claim)),
    ...claimMainPath(declared, id, removalDeletesData(kind.type, object)),
  ];
  return [
    ...[...new Set(ids)].map(
      (name): Claim => ({ key: [`${kind.name}:${name}`], role: "sets", identifies: true, setting: "id" }),
    ),
    ...claims,
    ...claims.flatMap((claim) => (claim.configuredKey ? { ...claim, key: claim.configuredKey } : [])),
  ];
}

/**
 * Returns the claims that equate an object with its main path: the path in its ID, or the only one that it creates.
 * Sharing any other path is no reason to keep the whole object.
 */
function claimMainPath(claims: readonly Claim[], id: string, deletesData: boolean): readonly Claim[] {
  const paths = claims.filter(
    ({ key, role, isInitialOnly }) => isPathKey(key) && role !== "needs" && !isInitialOnly,
  );
  const main =
    paths.length === 1 ? paths[0] : paths.find((claim) => isSameKey(getConfiguredKey(claim), pathKey(id)));
  if (main?.role !== "sets") return [];
  const content = claims.find(({ key }) => isSameKey(key, propertyKey(main.key, "content")));
  if (content !== undefined) return [{ ...content, identifies: true }];
  return deletesData ? [{ ...main, owns: "data" }] : [];
}
