/**
 * @module Reads the entries of a tree from a host, using one call of `stat` and one of a hash program for each group of paths.
 *
 * An apply reads a tree three to five times. A group is hashed and listed again only if its metadata has changed since an
 * earlier read in the same run. If a change has only written files, the read that verifies it is limited to those files.
 *
 * Only managed paths are queried, and hashes and link targets are only compared with the desired values. A user who
 * replaces a path with a link during the query therefore cannot extract any data from the host. Writes resolve each
 * path safely again.
 */

import { hash } from "node:crypto";
import {
  buildRecordsScript,
  enterEntryFunction,
  type FactQuery,
  type FollowUpHooks,
  hasUnknown,
  isPlanRead,
  lines,
  memoize,
  normalizeSlashes,
  type OverrideTest,
  type PathFacts,
  type Planned,
  parseFailureCause,
  parseRecords,
  type ReadResult,
  type ResolvedDirectory,
  ResponseError,
  raw,
  registerFragment,
  reportSlowRead,
  type SafetyForecast,
  type Script,
  type Sections,
  safetyCheckFunctions,
  script,
  shouldFollowLink,
  splitArguments,
  takeSafetyForecast,
  unreadable,
  walkFunctions,
  withSafetyForecast,
} from "../../framework/index.ts";
import { checkPurge, findExtraEntries } from "../directory/purge.ts";
import type { TreeEntry } from "./entry.ts";
import treeLibrary from "./facts.sh";
import { listParents, parseManifest } from "./manifest.ts";
import type { TreeSettings } from "./schema.ts";

export interface TreeEntryFacts extends Omit<PathFacts, "size" | "names"> {
  /** Whether the entry is a symbolic link that points to the desired target. */
  readonly hasDesiredTarget: boolean;
}

export interface TreeFacts extends SafetyForecast, ResolvedDirectory {
  /** The existing entries, keyed by relative path. Entries whose parent is not a real directory are omitted. */
  readonly entries: ReadonlyMap<string, TreeEntryFacts>;
  /**
   * The files, links and empty directories that `purge` may delete because no other step manages them. The list is
   * fetched only when `purge` is enabled. The names are buffers because they may not be valid UTF-8.
   */
  readonly leaves?: readonly Buffer[];
  /** It is set if later steps change entries of the tree. */
  readonly isOverridden?: OverrideTest;
  /** The groups of paths that later reads can reuse, keyed by the hash of their metadata. */
  readonly groups: ReadonlyMap<string, PathGroup>;
  /** Two reads with the same version have the same entries. It is undefined if one of the groups cannot be reused. */
  readonly version: string | undefined;
}

/** The existing paths among those that one `stat` call inspects. */
interface PathGroup {
  /** The hash of the metadata, or undefined if the group cannot be reused. */
  readonly version: string | undefined;
  readonly paths: readonly ListedPath[];
  /** One path for each pair of UID and GID, with which a later read looks up their current names. */
  readonly samples: readonly string[];
}

interface ListedPath extends Pick<PathFacts, "kind" | "link" | "mode" | "uid" | "gid"> {
  readonly name: string;
  readonly sha256: string | undefined;
}

/** The paths to read, each starting with `./`. An edit to the content of a file does not change them. */
type TreeLayout = {
  readonly paths: readonly string[];
  readonly directories: readonly string[];
  readonly links: readonly (readonly [path: string, target: string])[];
};

export type TreeQueryKey = readonly [path: string, follow: boolean, layout: TreeLayout];

export const treeQuery: FactQuery<TreeFacts, TreeQueryKey, Planned<TreeSettings>> = {
  subject: (settings) => [
    normalizeSlashes(settings.path),
    shouldFollowLink(settings),
    getLayout(parseManifest(settings)),
  ],
  hidesResponse: true,
  maxResponseBytes: (trees) => trees * 64 * 1024 * 1024,
  reuseKey: ([path]) => path,
  reusesRefresh: true,
  narrow([path, follow, layout], { before, paths }) {
    const part = selectPaths(
      layout,
      paths.map((written) => `.${written.slice(path.length)}`),
    );
    return { subject: [path, follow, part], merge: (facts) => mergeFacts(before, part, facts) };
  },
  buildScript: (subjects, _isApplying, earlier) =>
    buildRecordsScript(
      subjects.map((subject, i) => buildTreeScript(subject, getKnownGroups(earlier?.[i]))),
      lines([walkFunctions, safetyCheckFunctions, enterEntryFunction, treeFunctions]),
    ),
  parse: (stdout, subjects, earlier) =>
    parseRecords(stdout, subjects.length).map((record, i) =>
      parseTree(record, earlier?.[i] as TreeFacts | undefined),
    ),
};

const getKnownGroups = (facts: unknown): TreeFacts["groups"] =>
  (facts as TreeFacts | undefined)?.groups ?? new Map();

/** It is not registered as a library, because other scripts define their own `c3x_refuse`. */
const treeFunctions = registerFragment(raw(treeLibrary));

const getLayout = memoize((manifest: ReadonlyMap<string, TreeEntry>): TreeLayout => {
  const [paths, directories, links]: [string[], string[], [string, string][]] = [[], ["."], []];
  manifest.forEach((entry, name) => {
    const path = `./${name}`;
    paths.push(path);
    if (entry.type === "link") links.push([path, entry.target]);
    else if (entry.type !== "file") directories.push(path);
  });
  return { paths, directories, links };
});

/**
 * Returns the part of a layout that consists of the given paths and their parents. It ignores case, because a write
 * also replaces the other spellings of its path on a case-insensitive file system.
 */
function selectPaths({ paths, directories, links }: TreeLayout, given: readonly string[]): TreeLayout {
  const selected = new Set(
    given.map((path) => path.toLowerCase()).flatMap((path) => [path, ...listParents(path)]),
  );
  const isSelected = (path: string) => selected.has(path.toLowerCase());
  return {
    paths: paths.filter(isSelected),
    directories: directories.filter(isSelected),
    links: links.filter(([path]) => isSelected(path)),
  };
}

/** Completes the facts of part of a tree with the earlier facts of the other paths, unless the tree has moved. */
function mergeFacts(before: TreeFacts, part: TreeLayout, facts: TreeFacts): TreeFacts {
  if (facts.realPath !== before.realPath) return facts;
  const entries = new Map(before.entries);
  for (const path of part.paths) entries.delete(path.slice("./".length));
  for (const [name, entry] of facts.entries) entries.set(name, entry);
  return { ...facts, version: undefined, entries };
}

const buildTreeScript = ([path, follow, layout]: TreeQueryKey, known: TreeFacts["groups"]): Script => script`(
c3x_enter_tree ${path} ${follow ? "y" : "n"}
${reportSlowRead}
c3x_known_versions=${[...known.keys()].join(" ")}
${buildEntriesScript(layout)}
c3x_section accounts
${lines(splitArguments([...known.values()].flatMap(({ samples }) => samples)).map((some) => script`c3x_print_names ${some}`))}
)`;

const buildEntriesScript = memoize(
  ({ paths, directories, links }: TreeLayout): Script => script`c3x_find_sticky ${directories}
${printInParallel(paths)}
c3x_section leads
${lines(links.map(([path, target]) => script`c3x_check_target ${path} ${target}`))}`,
);

/**
 * Returns the commands that print the groups of the given paths in order. If there are several groups, the second half of
 * the paths is read at the same time as the first, and its output waits in a pipe. The "joined" section is lost
 * if the shell of either half dies.
 */
function printInParallel(paths: readonly string[]): Script {
  if (splitArguments(paths).length < 2) return printGroups(paths);
  const middle = Math.ceil(paths.length / 2);
  return script`c3x_second_half() { ${printGroups(paths.slice(middle))}; c3x_section joined; }
c3x_section split
printf %s "$(c3x_second_half)" | { { ${printGroups(paths.slice(0, middle))}; } </dev/null; exec cat; }`;
}

const printGroups = (paths: readonly string[]): Script =>
  script`${lines(splitArguments(paths).map((some) => script`c3x_print_group ${some}`))}
c3x_print_accounts`;

function parseTree(record: Sections, earlier: TreeFacts | undefined): ReadResult<TreeFacts> {
  const why = record.get("unreadable");
  if (why !== undefined) return unreadable(why, parseFailureCause(record.get("cause")));
  if (!record.has("time")) return { state: "absent" };
  if (record.has("split") && !record.has("joined"))
    throw new ResponseError("could not be read: the host's response is incomplete");
  const groups = new Map(earlier?.groups);
  const listed = record.all("group").map((text) => {
    const known = earlier?.groups.get(text);
    if (known !== undefined) return known;
    const group = parseGroup(text, Number(record.get("time")));
    if (group.version !== undefined) groups.set(group.version, group);
    return group;
  });
  const details = ["accounts", "leads", "squatted"].map((name) => [...new Set(record.lines(name))].sort());
  const versions = listed.map(({ version }) => version);
  const version = versions.includes(undefined) ? undefined : JSON.stringify([versions, details]);
  const entries =
    version !== undefined && version === earlier?.version ? earlier.entries : buildEntries(listed, record);
  return {
    state: "present",
    // The groups come first, because they differ between hosts and so end a comparison of two hosts' facts at once.
    facts: { groups, version, entries, realPath: record.get("real") },
  };
}

function buildEntries(groups: readonly PathGroup[], record: Sections): TreeFacts["entries"] {
  const accounts = record.lines("accounts").map((line) => line.split(":"));
  const owners = new Map(accounts.map(([uid, , owner]) => [Number(uid), owner]));
  const groupNames = new Map(accounts.map(([, gid, , group]) => [Number(gid), group]));
  const listNames = (section: string) =>
    new Set(record.lines(section).map((path) => path.slice("./".length)));
  const [leads, squatted] = [listNames("leads"), listNames("squatted")];
  const entries = new Map<string, TreeEntryFacts>();
  for (const { name, kind, link, mode, uid, gid, sha256 } of groups.flatMap(({ paths }) => paths)) {
    const slash = name.lastIndexOf("/");
    if (slash >= 0 && entries.get(name.slice(0, slash))?.kind !== "directory") continue;
    const entry: { -readonly [K in keyof TreeEntryFacts]: TreeEntryFacts[K] } = {
      kind,
      link,
      mode,
      uid,
      gid,
      owner: owners.get(uid) ?? String(uid),
      group: groupNames.get(gid) ?? String(gid),
      hasDesiredTarget: link && leads.has(name),
    };
    if (sha256 !== undefined) entry.sha256 = sha256;
    if (squatted.has(name)) entry.squatted = true;
    entries.set(name, entry);
  }
  return entries;
}

/**
 * The age in seconds from which a change to a file is certain to change its ctime. `stat` prints whole seconds, and the
 * kernel's clock for timestamps lags by a few milliseconds. Unlike the mtime, the ctime cannot be set by a user.
 */
const minReusableAge = 2;

/**
 * Parses a `group` section. It is reusable if all files could be hashed, and any later change will alter its version.
 *
 * @param now the host's time in seconds before it inspected the paths
 */
function parseGroup(text: string, now: number): PathGroup {
  const hashes = new Map<string, string>();
  // Without -z, GNU sha256sum escapes backslashes in a file name and marks such a line with a leading backslash.
  for (const match of text.matchAll(/\n(\\?)([0-9a-f]{64}) [ *]\.\/([^\n]*)/g))
    hashes.set(match[1] ? match[3]!.replaceAll("\\\\", "\\") : match[3]!, match[2]!);
  const paths: ListedPath[] = [];
  const samples = new Map<string, string>();
  let isReusable = true;
  // A sample is sent back to the host as a shell word, which cannot contain a NUL character.
  for (const match of text.matchAll(/\nentry:(\w+):((\d+):(\d+)):([^:\n]*):[^:\n]*:\.\/([^\n\0]*)/g)) {
    const name = match[6]!;
    const { kind, link, mode } = parseTypeAndMode(match[1]!);
    const sha256 = hashes.get(name);
    paths.push({ name, kind, link, mode, uid: Number(match[3]), gid: Number(match[4]), sha256 });
    samples.set(match[2]!, name);
    isReusable &&= now - Number(match[5]) >= minReusableAge && (kind !== "file" || sha256 !== undefined);
  }
  const version = isReusable ? hashListing(text) : undefined;
  return { version, paths, samples: [...samples.values()].map((name) => `./${name}`) };
}

/** Returns the version of a `group` section, which is the hash of its `entry:` lines as `stat` printed them. */
function hashListing(text: string): string {
  const last = text.lastIndexOf("\nentry:");
  const listing = last < 0 ? "" : text.slice(1, text.indexOf("\n", last + 1) + 1);
  return hash("sha256", listing);
}

/** Parses the file type and permission bits from a hexadecimal `st_mode` value (inode(7)). */
function parseTypeAndMode(hex: string): Pick<PathFacts, "kind" | "link" | "mode"> {
  const bits = Number.parseInt(hex, 16);
  const type = bits & 0o170000;
  const kind = type === 0o100000 ? "file" : type === 0o040000 ? "directory" : "other";
  return { kind, link: type === 0o120000, mode: bits & 0o7777 };
}

/** A second query that runs when `purge` is enabled, to list the files on the host that may need to be deleted. */
export const purgeFollowUp: FollowUpHooks<TreeSettings, TreeFacts> = {
  buildProbe({ settings, purpose }) {
    if (settings.purge !== true || hasUnknown([settings.managed, settings.files])) return undefined;
    const query = findExtraEntries(settings);
    if (!isPlanRead(purpose)) return { type: "slow", script: query };
    const check = checkPurge({ ...settings, mode: settings.directory_mode });
    return { type: "slow", script: withSafetyForecast(query, check) };
  },
  parse({ response: { status, stdout, stderr }, facts }) {
    if (status !== 0)
      throw new ResponseError(`could not be searched: ${stderr.toString().trim().split("\n", 1)[0]}`);
    const [output, forecast] = takeSafetyForecast(stdout);
    const names = output.toString("latin1").split("\0").slice(0, -1);
    return {
      ...facts,
      ...forecast,
      leaves: names.map((name) => Buffer.from(name.slice("./".length), "latin1")),
    };
  },
};
