/**
 * @module Detects steps that replace a file of an `archive` or `git` step. The settings of those steps do not list their
 * files, so the plan lists them on the host. If that is not possible, for example before an archive is downloaded, a
 * conflict is detected once the step reports the file as changed and is about to restore it.
 */

import { isDeepStrictEqual } from "node:util";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint } from "../../host/login/index.ts";
import { kinds } from "../../resources/index.ts";
import { groupBy } from "../../values/group-by.ts";
import { at } from "../../values/path.ts";
import { getDeliveredName, getPathOccupant } from "../../values/schema/file-roles.ts";
import { isConfigurable } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import type { Provider } from "../provider.ts";
import { type Change, isCompared } from "../review/change.ts";
import { toPlannedInstances } from "../review/instance-views.ts";
import {
  adviseOnLaterEdit,
  getPathClaims,
  hasSensitivePath,
  isKeptEdit,
  knownSetting,
  type PathRequirement,
} from "./path-conflicts.ts";
import {
  areUnchanged,
  describeInstance,
  diagnosticLocation,
  isEnforced,
  type PlannedInstance,
} from "./planned-instance.ts";
import { resolvePlannedLinks } from "./planned-symlinks.ts";

/**
 * Adds `deliveredFiles` to each instance whose files another instance may replace. No host is queried for two instances
 * that are both unchanged.
 */
export async function withDeliveredFiles(
  changes: readonly Change[],
  { listDeliveredFiles }: Pick<Provider, "listDeliveredFiles">,
): Promise<readonly Change[]> {
  const own = changes.filter((change) => !change.outside && isCompared(change));
  const hasRestorer = own.some(
    ({ type }) => getPathOccupant(kinds.get(type)!.schema)?.restores !== undefined,
  );
  if (listDeliveredFiles === undefined || !hasRestorer) return changes;
  const resolved = resolvePlannedLinks(toPlannedInstances(own));
  const restorers = new Set(
    findRivals(resolved.flatMap(getPathClaims)).map(({ restorer }) => restorer.instance),
  );
  if (restorers.size === 0) return changes;
  const contested = new Set(own.filter((_, i) => restorers.has(resolved[i]!)));
  return Promise.all(
    changes.map(async (change) =>
      contested.has(change)
        ? { ...change, deliveredFiles: await listDeliveredFiles(change.type, change.after) }
        : change,
    ),
  );
}

/** Returns an error for each step that would change a file that another step delivers and restores. */
export function findUnlistedFileConflicts(claims: readonly PathRequirement[]): readonly Diagnostic[] {
  const reported = new Map<PlannedInstance, Set<PlannedInstance>>();
  return findRivals(claims).flatMap(({ restorer, rivals }) => {
    const paths = listKnownPaths(restorer);
    const own = new Set<PlannedInstance>();
    reported.set(restorer.instance, own);
    return rivals.flatMap((rival) => {
      // Two steps that both restore a file are each other's rival.
      if (reported.get(rival.instance)?.has(restorer.instance)) return [];
      const path = paths.find(createChangeMatcher(rival));
      if (path === undefined) return [];
      own.add(rival.instance);
      return [restoredFileError(restorer, rival, path)];
    });
  });
}

/** Returns each step that restores unlisted files, with the steps that may replace one of them, if there are any. */
function findRivals(claims: readonly PathRequirement[]) {
  const restorers = claims.filter(restoresFiles);
  if (restorers.length === 0) return [];
  const byHost = groupBy(claims, ({ host }) => host);
  return restorers.flatMap((restorer) => {
    const rivals = byHost.get(restorer.host)!.filter((other) => isRival(restorer, other));
    return rivals.length === 0 ? [] : [{ restorer, rivals }];
  });
}

const restoresFiles = ({ restores, instance }: PathRequirement): boolean =>
  restores !== undefined && isEnforced(instance, restores);

function isRival(restorer: PathRequirement, other: PathRequirement): boolean {
  const [own, { instance }] = [restorer.instance, other];
  const isInside = getDeliveredName(restorer.path, other.path) !== undefined;
  if (!isInside && getDeliveredName(other.path, restorer.path) === undefined) return false;
  if (instance.wanted?.size === 0 || areUnchanged(own, instance)) return false;
  // Steps that share an archive or a checkout are compared by their settings.
  if (other.restores !== undefined)
    return (
      instance.type.name !== own.type.name ||
      other.path !== restorer.path ||
      knownSetting(instance.planned, "name") !== knownSetting(own.planned, "name")
    );
  return (
    other.fileType === "absent" ||
    other.entries !== undefined ||
    (isInside && changesOwnFile(restorer, other))
  );
}

const changesOwnFile = (restorer: PathRequirement, other: PathRequirement): boolean =>
  other.whole !== undefined ||
  other.fileType === "link" ||
  (other.amends === "content" && !isKeptEdit(restorer, other));

/** Returns a function that checks whether a rival replaces, edits or deletes the file at an absolute path. */
function createChangeMatcher({ path: root, fileType, entries, fills, instance }: PathRequirement) {
  const copied = entries !== undefined && isEnforced(instance, "source") ? entries() : undefined;
  return (path: string): boolean => {
    const name = getDeliveredName(root, path);
    if (name === undefined) return false;
    if (fileType === "absent") return true;
    if (name === "") return fills !== true;
    return copied?.get(name)?.fileType === "file" || instance.deliveredFiles?.has(name) === true;
  };
}

/** Returns the absolute paths of all files of a step if they were listed, and otherwise of those that it restores. */
function listKnownPaths({ restores, instance, path: root }: PathRequirement): readonly string[] {
  const toPath = (name: string) => (name.startsWith("/") ? name : `${root === "/" ? "" : root}/${name}`);
  if (instance.deliveredFiles !== undefined) return [...instance.deliveredFiles].map(toPath);
  if (instance.existing === undefined) return [];
  const names = knownSetting(instance.existing.object, restores!);
  if (!Array.isArray(names) || names.length === 0) return [];
  // A changed setting may resolve the conflict. Otherwise the next plan reports it.
  if (hasChangedSettings(instance, instance.existing.object)) return [];
  return names.map(String).map(toPath);
}

const hasChangedSettings = ({ type, planned }: PlannedInstance, existing: Value): boolean =>
  Object.entries(type.schema.attributes).some(
    ([name, attribute]) =>
      isConfigurable(attribute) &&
      !isDeepStrictEqual(knownSetting(planned, name), knownSetting(existing, name)),
  );

function restoredFileError(restorer: PathRequirement, other: PathRequirement, path: string): Diagnostic {
  const shown = [restorer, other].some(hasSensitivePath) ? "a file" : path;
  return errorDiagnostic(
    "conflicting-file-contents",
    "Conflicting file contents",
    `On ${formatEndpoint(other.endpoint)}, ${describeInstance(restorer.instance)} delivers ${shown}, and ${describeInstance(other.instance)} changes it, so they would revert each other's changes in every run. Add the file to the "exclude" list of the archive, set local_changes = "keep" for a checkout, or use another path.${adviseOnLaterEdit(restorer, other)}`,
    { ...diagnosticLocation(other.instance), attribute: at(other.setting) },
  );
}
