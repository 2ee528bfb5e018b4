/** @module Finds the grants of a removed step that the remaining steps on its host declare too. */

import { type Key, uniqueKeys } from "../../model/key.ts";
import type { RealNames } from "../../resources/framework/fact-query.ts";
import { isFileContent } from "../../resources/framework/text/file-content.ts";
import { getGrantKey, kinds } from "../../resources/index.ts";
import { parseDriftPolicy } from "../../revision/drift-policy.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { normalizePath, withAncestors } from "../../values/host-path.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isNull, type Value } from "../../values/value.ts";
import { readLocalFile } from "../claims/list-claims.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { type GrantFile, listGrantFiles } from "./grant-files.ts";

/** A step that stays in the configuration. */
export interface RemainingStep {
  readonly type: string;
  readonly planned: Value;
  readonly realNames: RealNames | undefined;
  /** See `PlanResponse.addSecrets`. */
  readonly addSecrets?: ((planned: PlainObject) => PlainObject) | undefined;
}

/**
 * Returns the entries of `Ownership.kept` for the grants in some files. A key only counts in the same file. A rule also
 * counts in another file, which its entry then names.
 */
export function findKeptGrants(
  files: readonly GrantFile[],
  realNames: RealNames | undefined,
  remaining: readonly RemainingStep[],
): readonly Key[] {
  const keys = files.flatMap((file) => {
    const path = resolvePath(file.path, realNames);
    const grants = file.statements && new Set(file.statements.map(({ grant }) => grant));
    return remaining.flatMap((step) =>
      listRemainingFiles(step).flatMap((other) => {
        const isSameFile = other.path === file.path || resolvePath(other.path, step.realNames) === path;
        const isSamePolicy = other.format === file.format && file.format !== "authorized_keys";
        if (!isSameFile && !isSamePolicy) return [];
        // The step overwrites the file in any case.
        if (other.statements === undefined)
          return isSameFile && other.isWhole ? [getGrantKey(file.path)] : [];
        return other.statements
          .filter(({ grant }) => grant !== undefined && (grants?.has(grant) ?? true))
          .map((statement) => getGrantKey(isSameFile ? file.path : other.path, statement));
      }),
    );
  });
  return uniqueKeys(keys);
}

/** Each removal on a host needs the files of all remaining steps. */
const remainingFiles = new WeakMap<Value, readonly GrantFile[]>();

function listRemainingFiles({ type, planned, realNames, addSecrets }: RemainingStep): readonly GrantFile[] {
  const kind = kinds.get(type);
  if (kind?.role !== "step" || isNull(planned) || wasSkipped(getFields(planned))) return [];
  const list = (object: PlainObject) =>
    listGrantFiles(kind, object, { realNames, readLocalFile }).filter(
      ({ isWhole }) => !isWhole || enforcesContent(planned),
    );
  if (addSecrets !== undefined) return list(addSecrets(plainObject(planned)));
  return remainingFiles.getOrInsertComputed(planned, () => list(plainObject(planned)));
}

/** The planned content of a step that tolerates drift is that of the host, which says nothing about its declaration. */
function enforcesContent(planned: Value): boolean {
  const { mode, ignore } = parseDriftPolicy(getFields(planned)!);
  return mode === "enabled" && !ignore.values().some(isFileContent);
}

function resolvePath(path: string, realNames: RealNames = {}): string {
  const known = withAncestors(path).findLast((one) => realNames[one]?.startsWith("/"));
  return known === undefined ? path : normalizePath(realNames[known] + path.slice(known.length));
}
