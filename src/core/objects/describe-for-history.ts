/** @module Describes the object of a change for the history, which must contain no secrets. */
import { getKeyPath } from "../../model/key.ts";
import { toDisplayed } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { containsAnyMark } from "../../values/marks.ts";
import { getFields, rebuild } from "../../values/nested-values.ts";
import { findRegisteredSecrets } from "../../values/secrets/secret-registry.ts";
import { unknownValue, type Value } from "../../values/value.ts";
import { listDeclaredClaims } from "../claims/list-claims.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/**
 * Returns the paths that an instance manages before or after a change, except those that are sensitive or unknown. A path
 * ends in a slash if the instance also manages the directory's contents. `details` has the lines of the kind's `history` hook.
 */
export function describeForHistory(change: {
  readonly type: string;
  readonly before: Value;
  readonly after: Value;
}): { readonly paths: readonly string[]; readonly details?: readonly string[] } {
  const kind = kinds.get(change.type);
  if (kind?.role !== "step") return { paths: [] };
  const before = withoutSecrets(change.before);
  const after = withoutSecrets(change.after);
  const paths = [before, after]
    .flatMap((object) => (object === undefined ? [] : listDeclaredClaims(kind, object, {})))
    .filter(({ role }) => role !== "needs" && role !== "creates-if-missing")
    .flatMap(({ key, entries, scope }) => {
      const path = getKeyPath(key);
      if (path === undefined) return [];
      return entries || scope ? `${path}/` : path;
    });
  const distinct = new Set(paths);
  const toSettings = (object?: Value) => toDisplayed(kind, object ? plainObject(object) : {});
  // The details name the object, which is sensitive if its ID is.
  const isNamed = after !== undefined && !containsAnyMark(getFields(change.after)!.get("id")!);
  const details = isNamed
    ? kind.display?.history?.({ before: toSettings(before), after: toSettings(after) })
    : undefined;
  return {
    paths: [...distinct].filter((path) => !distinct.has(`${path}/`) && isPublic(path)),
    ...(details && details.length > 0 && { details: details.filter(isPublic) }),
  };
}

/** Replaces the sensitive settings with unknown values. The result is undefined if the step is missing or skipped. */
function withoutSecrets(object: Value): Value | undefined {
  const fields = getFields(object);
  if (fields === undefined || wasSkipped(fields)) return undefined;
  return rebuild(object, (value) => (containsAnyMark(value) ? unknownValue(value.type) : value));
}

const isPublic = (text: string): boolean => findRegisteredSecrets([text]).length === 0;
