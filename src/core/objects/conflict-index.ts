/**
 * @module Indexes resources by the file, package or other object that they manage. Each resource is compared only with
 * others that manage the same object, so conflict detection takes linear time.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isNull, unknownValue, type Value } from "../../values/value.ts";
import { valueKey } from "../../values/value-lookup-key.ts";
import { omitConflictFreeHosts } from "../caching/conflict-free-hosts.ts";
import { findClaimConflicts, getClaimIndexKeys } from "../claims/claim-conflicts.ts";
import { findEditConflicts } from "../claims/edit-conflicts.ts";
import { findEntryConflicts } from "../claims/entry-conflicts.ts";
import { findAclMaskConflicts } from "./acl-mask-conflicts.ts";
import { findAttributeConflicts } from "./attribute-conflicts.ts";
import { findCapabilityConflicts } from "./capability-conflicts.ts";
import { findDeliveryConflicts } from "./delivery-conflicts.ts";
import { findEmptyDirectoryConflicts } from "./empty-directory-conflicts.ts";
import { findMovedFileConflicts } from "./moved-file-conflicts.ts";
import { findObjectConflicts, getIdentities } from "./object-identity.ts";
import { findOverrideConflicts } from "./override-conflicts.ts";
import { findContentConflicts, findPathTypeConflicts, getPathClaims } from "./path-conflicts.ts";
import type { PlannedInstance } from "./planned-instance.ts";
import { resolvePlannedLinks } from "./planned-symlinks.ts";
import { findPurgeConflicts, traversesDirectory } from "./purge-conflicts.ts";
import { findUnlistedFileConflicts } from "./unlisted-file-conflicts.ts";

/** An index of planned instances that detects conflicts as the instances are added. */
export interface ObjectConflictDetector {
  /**
   * Adds an instance to the index, and returns its conflicts with the instances that were added earlier.
   * @param config the instance's configuration. An instance may be planned repeatedly, so an equal configuration counts
   *   as the same instance.
   */
  add(instance: PlannedInstance, config: Value): readonly Diagnostic[];
}

interface ConflictDetectorEntry {
  readonly instance: PlannedInstance;
  /** The serialized configuration, used to recognize an instance that is planned more than once. */
  readonly config: string;
}

/** The number of steps on one file whose edits the index compares. Comparing them in pairs takes quadratic time. */
const maxComparedEdits = 32;

export function createConflictIndex(): ObjectConflictDetector {
  const entries = new Map<string, Set<ConflictDetectorEntry>>();
  const compact = createObjectCompactor();
  return {
    add(instance, config) {
      const key = valueKey(config);
      const { known, lookupKeys } = indexKeys(instance);
      const related = [...new Set(lookupKeys.flatMap((one) => [...(entries.get(one) ?? [])]))];
      const others = related.filter((other) => other.config !== key);
      if (others.length === related.length) {
        const one = { instance: { ...instance, planned: compact(instance.planned) }, config: key };
        for (const name of known) entries.set(name, (entries.get(name) ?? new Set()).add(one));
      }
      const isCrowded = others.length > maxComparedEdits;
      const prepare = (one: PlannedInstance) => (isCrowded ? { ...one, currentFiles: undefined } : one);
      return others.flatMap((other) => findConflicts([other.instance, instance].map(prepare), false));
    },
  };
}

/**
 * Returns two sets of index keys for an instance: `known` to store it under, and `lookupKeys` to find instances that may
 * conflict with it. A key stands for an object, a path, or a host that has a drop-in file or a purged, copied or
 * recursively managed directory.
 */
function indexKeys(instance: PlannedInstance): {
  readonly known: readonly string[];
  readonly lookupKeys: readonly string[];
} {
  const claims = getPathClaims(instance);
  const searches =
    traversesDirectory(instance) ||
    claims.some(({ entries, grants, isOverriddenBy }) => entries || isOverriddenBy || grants?.recurses);
  const hosts = [...new Set(claims.map(({ host }) => host))];
  const objects = [...getIdentities(instance), ...claims.map(({ path, host }) => `at ${path} ${host}`)];
  const declared = getClaimIndexKeys(instance);
  const all = hosts.map((host) => `all ${host}`);
  const searching = hosts.map((host) => `searching ${host}`);
  return {
    known: [...objects, ...declared.known, ...all, ...(searches ? searching : [])],
    lookupKeys: [...objects, ...declared.lookups, ...searching, ...(searches ? all : [])],
  };
}

/**
 * The maximum length of a string that is kept for conflict detection. Longer values, such as file contents, are
 * compared by hash instead.
 */
const maxStoredStringLength = 16 * 1024;

/**
 * Creates a function that shrinks planned values, because conflict detection keeps thousands of them in memory. It
 * deduplicates `ssh` blocks and nulls, and drops long strings.
 */
function createObjectCompactor(): (object: Value) => Value {
  const logins = new Map<string, Value>();
  const nulls = new Map<string, Value>();
  const intern = (values: Map<string, Value>, key: string, value: Value): Value => {
    const known = values.get(key);
    if (known === undefined) values.set(key, value);
    return known ?? value;
  };
  return (object) => {
    const fields = getFields(object);
    if (fields === undefined) return object;
    const kept = [...fields].map(([name, value]): readonly [string, Value] => {
      if (isNull(value)) return [name, intern(nulls, name, value)];
      const isLong = typeof value.data === "string" && value.data.length > maxStoredStringLength;
      return [name, isLong ? unknownValue(value.type) : value];
    });
    const ssh = getPath(object, at("ssh"));
    const login = ssh === undefined ? undefined : intern(logins, valueKey(ssh), ssh);
    return { type: object.type, data: new Map([...kept, ...(login ? [["ssh", login] as const] : [])]) };
  };
}

/**
 * Returns errors for resources that conflict with each other and would never converge, such as two steps that write
 * different content to one file.
 *
 * @param isCompletePlan whether these are all instances of a plan. Some conflicts can be resolved by a third step.
 */
export function findConflicts(
  configured: readonly PlannedInstance[],
  isCompletePlan = true,
): readonly Diagnostic[] {
  const compare = (instances: readonly PlannedInstance[]) => compareInstances(instances, isCompletePlan);
  return compare(isCompletePlan ? omitConflictFreeHosts(configured, compare) : configured);
}

function compareInstances(
  configured: readonly PlannedInstance[],
  isCompletePlan: boolean,
): readonly Diagnostic[] {
  const instances = resolvePlannedLinks(configured);
  const claims = instances.flatMap(getPathClaims);
  const direct = [
    ...findObjectConflicts(instances),
    ...findPathTypeConflicts(claims),
    ...findContentConflicts(claims),
    ...findAttributeConflicts(claims),
    ...findPurgeConflicts(claims),
    ...findDeliveryConflicts(claims),
    ...findAclMaskConflicts(claims),
    ...findCapabilityConflicts(claims),
    ...(isCompletePlan ? findMovedFileConflicts(claims, instances) : []),
    ...findUnlistedFileConflicts(claims),
  ];
  // Two steps with the same ID usually have conflicting claims or edits as well, which would repeat the error.
  return direct.length > 0
    ? direct
    : [
        ...findEmptyDirectoryConflicts(claims),
        ...findClaimConflicts(instances),
        ...findEditConflicts(instances),
        ...findEntryConflicts(claims),
        ...findOverrideConflicts(claims),
      ];
}
