/**
 * @module Repeats a step that is up to date now, but that an earlier change of the same run will invalidate (G1). For
 * example, a new UID leaves a managed file with the old one. Steps are planned in the order of their dependencies, so
 * the earlier change is recorded before the later step is planned.
 */
import { getHostIdentity } from "../../host/login/index.ts";
import { toPlanRequest } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { kinds } from "../../resources/index.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { parseDriftPolicy } from "../../revision/drift-policy.ts";
import type { InvalidatedAspect } from "../../revision/plan-decision.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { removeExtraSlashes, withAncestors } from "../../values/host-path.ts";
import { getPathOccupant } from "../../values/schema/file-roles.ts";
import { isNull, isUnknown, type Value } from "../../values/value.ts";
import { getSshBlock } from "../apply/apply-response.ts";
import { isUndoneByRewrite, recordRewrite, rewritesText } from "../later-edits/rewritten-files.ts";
import { knownSetting, listOccupiedPaths } from "../objects/path-conflicts.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import type { AnyStepImplementation } from "../read/step-facts.ts";
import { plainObject } from "../terraform-value-conversion.ts";

const isEnabled = (object: Value): boolean => !isNull(object) && !wasSkipped(getFields(object));
const changesHost = (planned: Value): boolean => isUnknown(getFields(planned)!.get("revision")!);

/** Checks whether a step of one resource type must be planned before a stored step of another type that follows it. */
export function mayInvalidate(earlierType: string, laterType: string): boolean {
  const [earlier, later] = [kinds.get(earlierType), kinds.get(laterType)];
  if (earlier?.role !== "step" || later?.role !== "step") return false;
  if (rewritesText(earlierType) && later.occupies.editedFile !== undefined) return true;
  if (earlier.occupies.reach === "accounts")
    return later.occupies.reach === "paths" || "user" in later.settings;
  if (earlierType === "conn3x_link") return later.occupies.reach === "paths";
  return laterType === "conn3x_link" && getPathOccupant(earlier.schema)?.fileType === "file";
}

/** Returns the keys of the properties of a host that a planned change alters, and on which other steps may depend. */
function listAlteredKeys(kind: AnyStepImplementation, prior: Value, planned: Value): readonly string[] {
  const isChanged = (name: string): boolean => {
    const before = isEnabled(prior) && knownSetting(prior, "id") === knownSetting(planned, "id");
    const [old, now] = [before ? knownSetting(prior, name) : null, knownSetting(planned, name)];
    return old !== null && old !== undefined && now !== null && now !== undefined && old !== now;
  };
  const name = knownSetting(planned, "name");
  if (kind.type === "conn3x_group") return isChanged("gid") ? [`group ${name}`] : [];
  if (kind.type === "conn3x_user")
    return [
      ...(isChanged("uid") ? [`user ${name}`] : []),
      ...(isChanged("home") && knownSetting(planned, "move_home") !== true ? [`home ${name}`] : []),
    ];
  return listOccupiedPaths(kind.schema, planned).flatMap(({ path, occupant }) => {
    if (occupant?.fileType === "link") return isChanged("target") ? `link ${removeExtraSlashes(path)}` : [];
    // Files are written atomically, so new content gets a new inode.
    return occupant?.fileType === "file" ? `inode ${removeExtraSlashes(path)}` : [];
  });
}

/** The key of a property of a host, and the aspect of a step that depends on that property. */
type Dependency = readonly [key: string, aspect: InvalidatedAspect];

/** Returns the properties of a host on which the object of a step depends. */
function listDependencies(kind: AnyStepImplementation, planned: Value): readonly Dependency[] {
  const object = plainObject(planned);
  const accounts = (
    kind.plan?.needs?.({ ...toPlanRequest(kind, object), localFiles: new Map() }) ?? []
  ).flatMap((need): readonly Dependency[] => {
    if (need.type === "space") return [];
    if (kind.occupies.reach === "paths" && (need.attribute === "owner" || need.attribute === "group"))
      return [[`${need.type} ${need.name}`, need.attribute] as const];
    const isInHome = "on_remove" in kind.settings && need.attribute === "user" && object.path === null;
    return isInHome ? [[`home ${need.name}`, "home directory"] as const] : [];
  });
  // A step that manages a directory or an absent path could delete files in the new location that no plan has listed.
  const links = listOccupiedPaths(kind.schema, planned)
    .filter(
      ({ occupant }) =>
        kind.occupies.reach === "paths" && ["file", "link"].includes(occupant?.fileType ?? ""),
    )
    .flatMap(({ path }) => withAncestors(removeExtraSlashes(path)).slice(0, -1))
    .map((path) => [`link ${path}`, "path"] as const);
  const isHardLink = kind.type === "conn3x_link" && object.kind === "hard";
  const target = isHardLink
    ? [[`inode ${removeExtraSlashes(String(object.target))}`, "target"] as const]
    : [];
  return [...accounts, ...links, ...target];
}

/**
 * Records the effects that a planned change has on later steps.
 *
 * @param facts the facts that the plan has read for the step, if any
 */
export function recordInvalidations(
  context: ProviderContext,
  kind: Kind,
  [prior, planned]: readonly [Value, Value],
  facts: unknown,
): void {
  if (kind.role !== "step" || !isEnabled(planned) || !changesHost(planned)) return;
  recordRewrite(context, kind, planned, facts);
  const session = findSession(context, getSshBlock(planned));
  if (session === undefined) return;
  const altered = context.plannedChanges.altered(getHostIdentity(session));
  for (const key of listAlteredKeys(kind, prior, planned)) altered.add(key);
}

/** Returns the aspect that an earlier change alters, if a step would otherwise leave its host unchanged. */
export function findInvalidatedAspect(
  context: ProviderContext,
  kind: Kind,
  { decision: { action, isSuspended }, planned }: PlannedValuesAndAction,
  config: Value,
): InvalidatedAspect | undefined {
  if (kind.role !== "step" || (action !== "none" && action !== "update")) return undefined;
  if (!context.plannedChanges.hasAltered() || !isEnabled(planned) || changesHost(planned)) return undefined;
  if (isSuspended) return undefined;
  // The repeated step could revert a change on the host that its drift policy tolerates.
  const { mode, ignore } = parseDriftPolicy(getFields(planned)!);
  const session = findSession(context, getSshBlock(planned));
  if (mode !== "enabled" || ignore.size > 0 || session === undefined) return undefined;
  if (isUndoneByRewrite(context, kind, planned, config)) return "file";
  const altered = context.plannedChanges.altered(getHostIdentity(session));
  return altered.size === 0
    ? undefined
    : listDependencies(kind, planned).find(([key]) => altered.has(key))?.[1];
}
