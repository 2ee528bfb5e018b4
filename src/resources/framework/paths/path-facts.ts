/**
 * @module Queries the type, metadata and hash of many paths at once, with one process per tool for every hundred paths.
 *
 * The shell's `test` builtin determines existence and type, so that a missing, unreadable or blocking object (a FIFO
 * blocks `sha256sum`) does not affect the other paths. One `stat` call reads the metadata, and one `sha256sum` call
 * computes the hashes. A path is inspected individually if other users can modify one of its ancestors or if it is a
 * link to follow (see `path-safety-scan.ts`).
 */

import { parseFailureCause } from "../../../diagnostics/failure-cause.ts";
import { largeFileHashFunctions } from "../../../host/shell/large-file-hashes.ts";
import { lines, raw, type Script, script, tidy } from "../../../host/shell/script.ts";
import { registerLibrary } from "../../../host/shell/shared-script-fragments.ts";
import { walkFunctions } from "../../../host/shell/walk/safe-walk.ts";
import { safetyCheckFunctions } from "../../../host/shell/walk/safety-checks.ts";
import { RecentResults } from "../../../values/caching/recent-results.ts";
import { isSameData } from "../../../values/caching/same-data.ts";
import { removeExtraSlashes } from "../../../values/host-path.ts";
import {
  type ReadResult,
  type RealNames,
  ResponseError,
  type SharedFactQuery,
  unreadable,
  withRealNames,
} from "../fact-query.ts";
import pathFactsLibrary from "./path-facts.sh";
import { getSubjectPath, type PathQueryKey } from "./path-query-key.ts";
import {
  buildSurveyScript,
  encodeSubject,
  inspectPathFunction,
  maxPathsPerProcess,
} from "./path-safety-scan.ts";

/** The metadata of a file, directory or other object on the host. */
export interface PathFacts {
  readonly kind: "file" | "directory" | "other";
  /** Whether the path itself is a symbolic link. If so, all other fields describe the link's target. */
  readonly link: boolean;
  /** The permission bits, including the setuid, setgid and sticky bits. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** The size in bytes. */
  readonly size: number;
  /** The number of hard links to the object. */
  readonly names: number;
  /** The name of the owner, or `UNKNOWN` if the UID has no name. */
  readonly owner: string;
  readonly group: string;
  /**
   * The SHA-256 in lower-case hexadecimal. It is only set for a readable regular file, and only if hashes were
   * requested. See {@link PathQueryKey} for huge files.
   */
  readonly sha256?: string;
  /**
   * Whether an untrusted user can replace the file or one of its parent directories. Only root and the effective user
   * are trusted.
   */
  readonly shared?: true;
  /** For a readable file that is `shared`, who can modify which directory. A `hidden` file also has the override. */
  readonly writers?: { readonly reason: string; readonly remedy?: string };
  /** Whether only its owner can enter one of the directories above the object. It is only set for a readable file. */
  readonly enclosed?: true;
  /** Whether a pending handler has restored the file, so that it may hold a secret that has left the configuration. */
  readonly restored?: true;
  /**
   * Whether the file's content must not be read, because an attacker may have moved another user's private file to this
   * path.
   */
  readonly hidden?: true;
  /**
   * Whether an untrusted user owns the file or one of its parents in a world-writable directory such as `/tmp`. It is
   * only set for a readable file.
   */
  readonly squatted?: true;
  /** Whether the file belongs to one of several untrusted users who can modify a directory of root or the login. */
  readonly planted?: true;
}

/**
 * Returns the advice to override a refusal, with its risk and without a final full stop. `writers.sh` and `squatters.sh` use the
 * same words.
 *
 * @param name the user or group, if it is known
 */
export const adviseTrust = (name?: string, type: "user" | "group" = "user"): string =>
  `If you accept that they could then act as root or the login, ${name === undefined ? `add them to trusted_${type}s` : `set trusted_${type}s = ["${name}"]`} in the step or its circuit`;

/** Returns who can replace a private file and how to accept that, without a final full stop. */
export const explainWriters = ({ writers }: Pick<PathFacts, "writers">): string =>
  `${writers?.reason ?? "an untrusted user can write to its directory or to a parent of it"}. ${writers?.remedy ?? adviseTrust()}`;

/** Returns the error text for a file whose content was withheld. It follows the path in a sentence. */
export const explainHiddenContent = (facts: PathFacts): string =>
  `was not read for security reasons: it is not world-readable, and ${explainWriters(facts)}`;

/** A symbolic link that was not followed or whose target does not exist. */
export interface DanglingLink {
  readonly kind: "dangling";
  readonly link: true;
  /** Whether the link was followed and its target is missing. */
  readonly followed?: true;
}

/**
 * Queries the metadata and hashes of paths. Several resource types share this query, so that one script reads all their
 * paths.
 */
export const pathsQuery: SharedFactQuery<PathFacts | DanglingLink, PathQueryKey> = {
  buildScript: (subjects) => buildPathsScript(subjects, true),
  parse: (stdout, subjects) => parsePaths(stdout, subjects, true),
};

const pathFactsFunctions = registerLibrary(raw(pathFactsLibrary));

/**
 * Returns a script that prints the type and metadata of paths for {@link parsePaths}.
 *
 * @param hash whether to compute the SHA-256 of regular files
 */
export function buildPathsScript(subjects: readonly PathQueryKey[], hash: boolean): Script {
  return recentScripts.get(`${subjects.length} ${hash}`, { subjects, hash }, () =>
    composePathsScript(subjects, hash),
  );
}

/** The hosts of a circuit usually receive the same queries at about the same time. */
const recentScripts = new RecentResults<{ subjects: readonly PathQueryKey[]; hash: boolean }, Script>(
  isSameData,
);

function composePathsScript(subjects: readonly PathQueryKey[], hash: boolean): Script {
  const hugePaths = subjects.flatMap(([path, , mayBeHuge]) => (mayBeHuge ? removeExtraSlashes(path) : []));
  return tidy(
    lines([
      walkFunctions,
      safetyCheckFunctions,
      ...(hash ? [largeFileHashFunctions] : []),
      pathFactsFunctions,
      inspectPathFunction,
      buildSurveyScript(subjects.map(getSubjectPath)),
      script`c3x_hashes=${hash ? "y" : "n"} c3x_has_large='' c3x_huge_paths=${hugePaths.join("\n")}`,
      ...groupSubjects(subjects).map((group) => {
        const describe = script`set -- ${group.map(encodeSubject)}; c3x_print_types "$@"; c3x_stat_all "$@"`;
        return hash ? script`${describe}; c3x_hash_all "$@"` : describe;
      }),
    ]),
  );
}

/**
 * Splits paths into groups that are each passed to a single command. A path that contains a newline is handled on its
 * own, because hash tools print such names differently.
 */
function groupSubjects(subjects: readonly PathQueryKey[]): readonly (readonly PathQueryKey[])[] {
  const groups: PathQueryKey[][] = [];
  let open: PathQueryKey[] | undefined;
  for (const subject of subjects) {
    if (getSubjectPath(subject).includes("\n")) {
      groups.push([subject]);
      open = undefined;
    } else if (open === undefined || open.length === maxPathsPerProcess) {
      open = [subject];
      groups.push(open);
    } else open.push(subject);
  }
  return groups;
}

/**
 * Parses the output of {@link buildPathsScript}. Pass the same paths and `hash` value that the script was built with.
 *
 * @returns one result per path, in order
 * @throws ResponseError if the output is malformed, which happens if a file appears or disappears during the query or a
 *   tool is missing
 */
export function parsePaths(
  stdout: Buffer,
  subjects: readonly PathQueryKey[],
  hash: boolean,
): readonly ReadResult<PathFacts | DanglingLink>[] {
  return recentResponses.get(`${subjects.length} ${hash}`, { stdout, subjects, hash }, () => {
    const { found, rest } = takePaths(stdout, subjects, hash);
    if (rest.length > 0)
      throw new ResponseError(
        "could not be read: the host returned unexpected lines after the file metadata",
      );
    return found;
  });
}

/** Hosts that are in the same state return the same bytes. */
const recentResponses = new RecentResults<
  { stdout: Buffer; subjects: readonly PathQueryKey[]; hash: boolean },
  readonly ReadResult<PathFacts | DanglingLink>[]
>((a, b) => a.hash === b.hash && a.stdout.equals(b.stdout) && isSameData(a.subjects, b.subjects));

/** The parsed results of a path query, and the output that follows them. */
export interface PathQueryResults {
  readonly found: readonly ReadResult<PathFacts | DanglingLink>[];
  /**
   * The results for paths that needed individual safety checks instead of the bulk `stat` call, such as followed
   * symlinks.
   */
  readonly apart: ReadonlySet<ReadResult<unknown>>;
  readonly rest: Buffer;
}

/** Like {@link parsePaths}, but allows further output after the results and returns it as `rest`. */
export function takePaths(
  stdout: Buffer,
  subjects: readonly PathQueryKey[],
  hash: boolean,
): PathQueryResults {
  let position = 0;
  const next = () => {
    const end = stdout.indexOf(newline, position);
    if (end < 0) throw new ResponseError("could not be read: the host returned incomplete file metadata");
    const line = stdout.toString("utf8", position, end);
    position = end + 1;
    return line;
  };
  const apart = new Set<ReadResult<unknown>>();
  const found = groupSubjects(subjects).flatMap((group) => {
    const kinds = group.map(([path]) => parseKind(next(), next, hash, path));
    const stats = kinds.map((kind) => (hasStat(kind) ? parseStat(kind, next(), next(), next()) : undefined));
    const hashes = kinds.map((kind) =>
      hash && (kind === "f" || kind === "e") ? parseHash(next()) : undefined,
    );
    return kinds.map((kind, i) => {
      if (typeof kind === "string") return toPathResult(kind, stats[i], hashes[i]);
      apart.add(kind);
      return kind;
    });
  });
  return { found, apart, rest: stdout.subarray(position) };
}

const newline = 0x0a;

const hasStat = (kind: unknown): kind is string => typeof kind === "string" && /^[defno]$/.test(kind);

/**
 * Parses the output for one path. Returns a letter for the file type, such as `d` or `f`. If the path was inspected
 * separately from the bulk `stat` call, returns its complete result instead.
 */
function parseKind(
  word: string,
  next: () => string,
  hash: boolean,
  path: string,
): string | ReadResult<PathFacts | DanglingLink> {
  if (word.startsWith("@")) {
    const found = parseKind(next(), next, hash, path);
    return withRealNames(
      typeof found === "string" ? toPathResult(found, undefined, undefined) : found,
      toRealNames(path, word.slice(1)),
    );
  }
  if (!word.startsWith("!")) return word;
  const [marker, cause] = word.split(" ");
  if (marker === "!u") return unreadable(next(), parseFailureCause(cause));
  if (word === "!x") return { state: "present", facts: { kind: "dangling", link: true, followed: true } };
  const parts =
    /^!(?<kind>[dfno])(?<link>l?)(?<shared>s?)(?<enclosed>e?)(?<restored>r?)(?<hidden>h?)(?<squatted>[pq]?)$/.exec(
      marker!,
    )?.groups;
  if (parts === undefined) return word.slice(1);
  const kind = parts.kind!;
  const stat = parseStat(kind, next(), next(), next());
  const facts: PathFacts = {
    ...stat,
    ...(word !== marker && { writers: parseWriters(word.slice(marker!.length + 1), stat) }),
    link: parts.link !== "",
    ...(parts.shared === "" ? {} : { shared: true }),
    ...(parts.enclosed === "" ? {} : { enclosed: true }),
    ...(parts.restored === "r" && { restored: true }),
    ...(parts.hidden === "" ? {} : { hidden: true }),
    ...(parts.squatted === "q" && { squatted: true }),
    ...(parts.squatted === "p" && { planted: true }),
  };
  return toPathResult(kind, facts, hash && kind === "f" ? parseHash(next()) : undefined);
}

/** Parses the output of `c3x_explain_writers`, or its first sentence with an entry such as `user:33` as the subject. */
function parseWriters(
  text: string,
  { uid, gid, owner, group }: PathFacts,
): NonNullable<PathFacts["writers"]> {
  const [sentence = "", remedy] = text.split(/\. (?=If you accept)/);
  const names = { [`user:${uid}`]: owner, [`group:${gid}`]: group };
  const reason = sentence.replace(/^(\w+):(\d*)/, (entry, type, id) => {
    const name = names[entry] ?? "UNKNOWN";
    return type === "other" ? "every user" : `the ${type} ${name === "UNKNOWN" ? `with ID ${id}` : name}`;
  });
  return { reason, ...(remedy !== undefined && { remedy }) };
}

/**
 * Returns `{ [path]: real }` if the path resolves to a different location. Returns undefined if the two differ only in
 * redundant slashes.
 */
export const toRealNames = (path: string, real: string): RealNames | undefined =>
  removeExtraSlashes(real) === removeExtraSlashes(path) ? undefined : { [path]: removeExtraSlashes(real) };

function toPathResult(
  kind: string,
  facts: PathFacts | undefined,
  sha256: string | undefined,
): ReadResult<PathFacts | DanglingLink> {
  if (kind === "a") return { state: "absent" };
  if (kind === "x") return { state: "present", facts: { kind: "dangling", link: true } };
  if (kind === "u") return unreadable("is in a directory that the user cannot access", "search-denied");
  if (facts === undefined)
    throw new ResponseError(`could not be read: the host reported the unknown file type "${kind}"`);
  return { state: "present", facts: sha256 === undefined ? facts : { ...facts, sha256 } };
}

function parseStat(kind: string, numbers: string, owner: string, group: string): PathFacts {
  const fields = /^([0-7]+) (\d+) (\d+) (\d+) (\d+)$/.exec(numbers);
  if (fields === null || owner === "" || group === "") {
    throw new ResponseError(
      `could not be read: expected the mode, owner, group, size and link count, but the host returned "${numbers}"`,
    );
  }
  return {
    kind: kind === "d" ? "directory" : kind === "o" ? "other" : "file",
    link: false,
    ...(kind === "e" && { enclosed: true }),
    mode: Number.parseInt(fields[1]!, 8),
    uid: Number(fields[2]),
    gid: Number(fields[3]),
    size: Number(fields[4]),
    names: Number(fields[5]),
    owner,
    group,
  };
}

/** Parses a line of sha256sum(1) output. A leading backslash indicates that the file name is escaped. */
function parseHash(line: string): string | undefined {
  if (line === "huge") return undefined;
  const hash = /^\\?([0-9a-f]{64})(?: |$)/.exec(line)?.[1];
  if (hash === undefined)
    throw new ResponseError(`could not be read: expected a hash, but the host returned "${line}"`);
  return hash;
}
