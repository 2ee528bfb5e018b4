/** @module Compares a directory tree on a host with its source and describes the differences. */

import {
  createExcludeMatcher,
  type Difference,
  type Displayed,
  definiteValue,
  excerpt,
  formatMode,
  isDeliveredMode,
  knownStrings,
  memoize,
  type OverrideTest,
  type PartialValues,
  type PlanDetail,
  type Planned,
  planMetadataChange,
  type ReadRequest,
} from "../../framework/index.ts";
import { quoteIfNeeded, sortAndTruncateNames } from "../directory/entries-to-fix-or-purge.ts";
import type { TreeEntry } from "./entry.ts";
import type { TreeEntryFacts, TreeFacts } from "./facts.ts";
import { getStoredEntries, parseManifest } from "./manifest.ts";
import type { TreeSettings } from "./schema.ts";

export const getEntryType = ({ link, kind }: TreeEntryFacts): TreeEntry["type"] => (link ? "link" : kind);

export const createTreeExcludeMatcher = ({
  exclude,
}: Pick<Planned<TreeSettings> | Displayed<TreeSettings>, "exclude">) =>
  createExcludeMatcher(knownStrings(exclude));

type TreeOwners = Pick<Planned<TreeSettings>, "owner" | "group">;

/** Returns an entry and its owners without the properties that `keep_permissions` or later steps leave to the host. */
export function omitUnmanaged(
  name: string,
  entry: TreeEntry,
  found: TreeEntryFacts | undefined,
  tree: Planned<TreeSettings>,
  isOverridden: OverrideTest | undefined,
): readonly [TreeEntry, TreeOwners] {
  const isKept = tree.keep_permissions === true && found !== undefined && getEntryType(found) === entry.type;
  if (isKept && entry.type === "directory") return [omitMode(entry), { owner: null, group: null }];
  const keepsMode = isKept && entry.type === "file" && tree.file_mode === null && entry.bits !== found.mode;
  return omitOverridden(name, keepsMode ? omitMode(entry) : entry, found, tree, isOverridden);
}

const omitMode = (entry: Extract<TreeEntry, { bits: unknown }>): TreeEntry => ({
  ...entry,
  mode: undefined,
  bits: undefined,
});

function omitOverridden(
  name: string,
  entry: TreeEntry,
  found: TreeEntryFacts | undefined,
  owners: TreeOwners,
  isOverridden: OverrideTest | undefined,
): readonly [TreeEntry, TreeOwners] {
  if (!isOverridden || !found || !("bits" in entry) || getEntryType(found) !== entry.type)
    return [entry, owners];
  if (describeEntryDrift(entry, found, owners) === undefined) return [entry, owners];
  const { bits = found.mode } = entry;
  const keepsMode = bits !== found.mode && isDeliveredMode(bits, found.mode, name, isOverridden);
  const [keepsOwner, keepsGroup] = [isOverridden(name, "owner"), isOverridden(name, "group")];
  return [
    keepsMode ? omitMode(entry) : entry,
    keepsOwner || keepsGroup
      ? { owner: keepsOwner ? null : owners.owner, group: keepsGroup ? null : owners.group }
      : owners,
  ];
}

/**
 * Describes how a file, directory or link on the host differs from the source tree, such as "file with mode 0600".
 * Returns undefined if it is up to date.
 */
export function describeEntryDrift(
  entry: TreeEntry,
  found: TreeEntryFacts,
  tree: TreeOwners,
): string | undefined {
  if (entry.type === "other" || getEntryType(found) !== entry.type) return "different file type";
  if (entry.type === "link") return found.hasDesiredTarget ? undefined : "link with a different target";
  const differing: string[] = [];
  if (entry.type === "file" && found.sha256 !== entry.sha256) differing.push("different content");
  if (entry.bits !== undefined && entry.bits !== found.mode) differing.push(`mode ${formatMode(found.mode)}`);
  if ((tree.owner !== null || tree.group !== null) && planMetadataChange(tree, found) !== undefined)
    differing.push(`owner ${found.owner}:${found.group}`);
  return differing.length === 0 ? undefined : `${entry.type} with ${differing.join(", ")}`;
}

/**
 * Returns the paths on the host that are not in the source tree and that `purge` will delete. Returns an empty list if
 * `purge` is off.
 */
export function listExtraEntries({ leaves = [] }: TreeFacts, tree: Planned<TreeSettings>): readonly Buffer[] {
  const [wanted, isExcluded] = [getStoredEntries(tree), createTreeExcludeMatcher(tree)];
  return tree.purge === true
    ? leaves.filter((name) => !wanted.has(String(name)) && !isExcluded(String(name)))
    : [];
}

/**
 * Returns the current attributes of a copied directory tree, including the status of each file and any extra files to
 * purge.
 */
export function readValues({
  facts,
  settings: tree,
}: ReadRequest<TreeSettings, TreeFacts>): PartialValues<TreeSettings> {
  // The source is unknown during an import, but the state must contain every required setting.
  if (tree.files === null) return { source: tree.source ?? "" };
  const extra = tree.purge === true ? sortAndTruncateNames(listExtraEntries(facts, tree).map(String)) : null;
  const drifted = new Map<string, string | null>();
  parseManifest(tree).forEach((entry, name) => {
    const found = facts.entries.get(name);
    const [own, owners] = omitUnmanaged(name, entry, found, tree, facts.isOverridden);
    const drift = found === undefined ? null : describeEntryDrift(own, found, owners);
    if (drift !== undefined) drifted.set(name, drift);
  });
  // Returning the same object saves the comparison of thousands of entries.
  const files = definiteValue(tree.files);
  if (drifted.size === 0 && files !== undefined) return { files, extra };
  const observed = [...new Map([...getStoredEntries(tree), ...drifted])];
  return {
    files: Object.fromEntries(observed.filter((pair): pair is [string, string] => pair[1] !== null)),
    extra,
  };
}

/** Returns the sorted names of the entries that differ between two versions of `files`, which most hosts share. */
const listChangedNames = memoize((old: ReadonlyMap<string, string>) =>
  memoize((wanted: ReadonlyMap<string, string>): readonly string[] => {
    const changed = [...old.keys(), ...wanted.keys()].filter((name) => old.get(name) !== wanted.get(name));
    return [...new Set(changed)].sort();
  }),
);

/** Returns a plan line for each path that is added, changed or removed. */
export function describeChangedPaths(
  before: Displayed<TreeSettings>,
  after: Displayed<TreeSettings>,
): readonly PlanDetail[] {
  // Sensitive or unknown values are passed in as placeholder strings, so the changed paths cannot be listed.
  if ([before.files, after.files, after.exclude].some((value) => typeof value === "string")) return [];
  const [old, wanted, isExcluded] = [
    getStoredEntries(before),
    getStoredEntries(after),
    createTreeExcludeMatcher(after),
  ];
  return listChangedNames(old)(wanted).flatMap((name): readonly PlanDetail[] => {
    const [oldEntry, newEntry] = [old.get(name), wanted.get(name)];
    if (isExcluded(name)) return [];
    const shown = quoteIfNeeded((newEntry ?? oldEntry)?.startsWith("directory") ? `${name}/` : name);
    if (oldEntry === undefined || newEntry === undefined)
      return [[oldEntry === undefined ? "+" : "-", shown]];
    const drift = /^\w+ with (.*)/.exec(oldEntry)?.[1];
    return [["~", drift === undefined ? shown : `${shown} (has ${drift})`]];
  });
}

/**
 * Returns a drift message for each file in a copied directory tree that is missing or differs from the source. The
 * details come from the `files` attribute, which a refresh updates.
 */
export function describeEntries(
  expected: Displayed<TreeSettings>,
  found: Displayed<TreeSettings>,
): readonly Difference[] {
  if (typeof expected.files === "string" || typeof found.files === "string")
    return [{ text: "Some files differ from the source." }];
  const actual = getStoredEntries(found);
  return [...getStoredEntries(expected)].flatMap(([name, wanted]) => {
    const entry = actual.get(name);
    if (entry === wanted) return [];
    if (entry === undefined) return [{ text: `${excerpt(name)} is missing.` }];
    const drift = /^\w+ with (.*)/.exec(entry)?.[1];
    return [
      {
        text: `${excerpt(name)} ${drift === undefined ? "has a different file type" : `has ${excerpt(drift)}`}.`,
      },
    ];
  });
}
