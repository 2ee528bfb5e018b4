/**
 * @module Reads the entries of a tree from a host, using one `stat` and one `sha256sum` call for every hundred paths.
 *
 * Only managed paths are queried, and hashes and link targets are only compared with the desired values. A user who
 * replaces a path with a link during the query therefore cannot extract any data from the host. Writes resolve each
 * path safely again.
 */

import {
  buildRecordsScript,
  chunkPaths,
  definiteValue,
  type EntryOwnership,
  enterEntryFunction,
  type FactQuery,
  type FollowUpHooks,
  hasUnknown,
  lines,
  normalizeSlashes,
  type PathFacts,
  type Planned,
  parseFailureCause,
  parseRecords,
  parseUntrustedOwner,
  printUntrustedOwner,
  type ReadResult,
  type ResolvedDirectory,
  ResponseError,
  raw,
  reportSlowRead,
  type Script,
  type Sections,
  type Stored,
  safetyCheckFunctions,
  script,
  shouldFollowLink,
  unreadable,
  walkFunctions,
} from "../../framework/index.ts";
import { findExtraEntries } from "../directory/purge.ts";
import treeLibrary from "./facts.sh";
import { listParents, parseManifest } from "./manifest.ts";
import type { TreeSettings } from "./schema.ts";

export interface TreeEntryFacts extends Omit<PathFacts, "size" | "names"> {
  /** Whether the entry is a symbolic link that points to the desired target. */
  readonly hasDesiredTarget: boolean;
}

export interface TreeFacts extends ResolvedDirectory {
  /** The existing entries, keyed by relative path. Entries whose parent is not a real directory are omitted. */
  readonly entries: ReadonlyMap<string, TreeEntryFacts>;
  /**
   * The owner of the destination directory. It is set only if an untrusted user may have pre-created that directory,
   * for example under `/tmp`.
   */
  readonly root?: EntryOwnership;
  /**
   * The files, links and empty directories that `purge` may delete because no other step manages them. The list is
   * fetched only when `purge` is enabled. The names are buffers because they may not be valid UTF-8.
   */
  readonly leaves?: readonly Buffer[];
}

export type TreeQueryKey = readonly [path: string, follow: boolean, files: Stored<TreeSettings>["files"]];

export const treeQuery: FactQuery<TreeFacts, TreeQueryKey, Planned<TreeSettings>> = {
  subject: (settings) => [
    normalizeSlashes(settings.path),
    shouldFollowLink(settings),
    definiteValue(settings.files) ?? null,
  ],
  hidesResponse: true,
  maxResponseBytes: (trees) => trees * 64 * 1024 * 1024,
  buildScript: (subjects) =>
    buildRecordsScript(
      subjects.map(buildTreeScript),
      lines([walkFunctions, safetyCheckFunctions, enterEntryFunction, treeFunctions]),
    ),
  parse: (stdout, subjects) => parseRecords(stdout, subjects.length).map(parseTree),
};

const treeFunctions = script`c3x_report_squatter() {
${printUntrustedOwner}
}
${raw(treeLibrary)}`;

function buildTreeScript([path, follow, files]: TreeQueryKey): Script {
  const entries = [...parseManifest({ files })];
  return script`(
c3x_enter_tree ${path} ${follow ? "y" : "n"}
${reportSlowRead}
${lines(chunkPaths(entries.map(([name]) => `./${name}`)).map((some) => script`c3x_print_entries ${some}`))}
${lines(entries.flatMap(([name, entry]) => (entry.type === "link" ? [script`c3x_check_target ${`./${name}`} ${entry.target}`] : [])))}
)`;
}

function parseTree(record: Sections): ReadResult<TreeFacts> {
  const why = record.get("unreadable");
  if (why !== undefined) return unreadable(why, parseFailureCause(record.get("cause")));
  if (!record.has("entries")) return { state: "absent" };
  const printed = new Set(record.lines("entries"));
  const matching = (form: RegExp) =>
    [...printed].map((line) => form.exec(line)).filter((match) => match !== null);
  // GNU sha256sum escapes backslashes in a file name and marks such a line with a leading backslash.
  const hashes = new Map(
    matching(/^(\\?)([0-9a-f]{64}) [ *]\.\/(.*)$/s).map(([, escaped, hash, name = ""]) => [
      escaped ? name.replaceAll("\\\\", "\\") : name,
      hash,
    ]),
  );
  const entries = new Map<string, TreeEntryFacts>();
  for (const match of matching(/^entry:(\w+):(\d+):(\d+):([^:]*):([^:]*):\.\/(.*)$/s)) {
    const [, hex = "", uid, gid, owner = "", group = "", name = ""] = match;
    const [parent] = listParents(name);
    if (parent !== undefined && entries.get(parent)?.kind !== "directory") continue;
    const sha256 = hashes.get(name);
    const ownership = { uid: Number(uid), gid: Number(gid), owner, group };
    const hasDesiredTarget = printed.has(`leads:./${name}`);
    entries.set(name, {
      ...parseTypeAndMode(hex),
      ...ownership,
      hasDesiredTarget,
      ...(sha256 && { sha256 }),
      ...(printed.has(`squatted:./${name}`) && { squatted: true }),
    });
  }
  const root = parseUntrustedOwner(record);
  return { state: "present", facts: { entries, realPath: record.get("real"), ...(root && { root }) } };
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
  buildProbe: ({ settings }) =>
    settings.purge === true && !hasUnknown([settings.managed, settings.files])
      ? { type: "slow", script: findExtraEntries(settings) }
      : undefined,
  parse({ response: { status, stdout, stderr }, facts }) {
    if (status !== 0)
      throw new ResponseError(`could not be searched: ${stderr.toString().trim().split("\n", 1)[0]}`);
    const names = stdout.toString("latin1").split("\0").slice(0, -1);
    return { ...facts, leaves: names.map((name) => Buffer.from(name.slice("./".length), "latin1")) };
  },
};
