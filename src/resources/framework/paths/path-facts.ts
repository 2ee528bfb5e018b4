/**
 * @module What is at a path on a host: one question about many paths, answered by one process per tool and hundred
 * paths, and its reading.
 *
 * Existence and kind come from the shell's own `test`, so that a missing, unreadable or blocking object (a FIFO
 * stops `sha256sum`) disturbs no other. Ownership comes from one `stat`, hashes from one `sha256sum`. Where the directories
 * above a path are such that others can change what is there, and for links that are followed, each is looked at by
 * itself: see `path-survey.ts`.
 */

import { parseFailureCause } from "../../../diagnostics/failure-cause.ts";
import { lines, raw, type Script, script, tidy } from "../../../host/shell/script.ts";
import { walk } from "../../../host/shell/walk/go.ts";
import { held } from "../../../host/shell/walk/held.ts";
import { plainPath } from "../../../values/host-path.ts";
import { AnswerError, type Found, foundAs, type Query, type RealNames, unreadable } from "../reading.ts";
import pathFactsLibrary from "./path-facts.sh";
import { lookAtOne, pathsAtOnce, subjectWord, survey } from "./path-survey.ts";
import { type PathSubject, pathOf } from "./subject.ts";

export interface PathFacts {
  readonly kind: "file" | "directory" | "other";
  /** Whether the path itself is a symbolic link; everything else here is about what it leads to. */
  readonly link: boolean;
  /** Permission bits, set-id and sticky bits included. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** Bytes. */
  readonly size: number;
  /** Names that the object has: hard links, of a file. */
  readonly names: number;
  /** `UNKNOWN` when the number has no name. */
  readonly owner: string;
  readonly group: string;
  /** Lower-case hexadecimal; only where hashes were asked for, and only of a readable regular file. */
  readonly sha256?: string;
  /** Whether others than root and the acting user can change what is at the path, or a directory above it. */
  readonly shared?: true;
  /** Whether the content must not leave the host: somebody may have moved the file of another there. */
  readonly hidden?: true;
  /** Whether an untrusted user owns it in a directory such as `/tmp`, and so may have created it in advance. */
  readonly squatted?: true;
  /** The owner of a parent directory that is squatted in the same way. */
  readonly parentSquatter?: { readonly uid: number; readonly owner: string };
}

/** Why the content of a {@link PathFacts.hidden} file is not known. */
export const notReadOn =
  "was not read for security reasons: it is not world-readable, and a user other than its owner can write to its directory";

/** A link that is not followed, or that leads nowhere or round in a circle: neither absent nor there. */
export interface DanglingLink {
  readonly kind: "dangling";
  readonly link: true;
  /** Whether it was followed, and led nowhere. */
  readonly followed?: true;
  /** Set if the link or one of its parent directories is {@link PathFacts.squatted squatted}. */
  readonly squatter?: Pick<PathFacts, "squatted" | "parentSquatter" | "owner" | "uid">;
}

/** What is at paths, with the hashes of files: one question for all kinds that need no more. */
export const pathsQuery: Query<PathFacts | DanglingLink, PathSubject> = {
  ask: (subjects) => askPaths(subjects, true),
  parse: (stdout, subjects) => parsePaths(stdout, subjects, true),
};

/** @param hash whether regular files are hashed too */
export function askPaths(subjects: readonly PathSubject[], hash: boolean): Script {
  return tidy(
    lines([
      walk,
      held,
      raw(pathFactsLibrary),
      lookAtOne,
      survey(subjects.map(pathOf)),
      script`c3x_hashes=${hash ? "y" : "n"}`,
      ...groupsOf(subjects).map((group) => {
        const describe = script`set -- ${group.map(subjectWord)}; c3x_print_types "$@"; c3x_stat_all "$@"`;
        return hash ? script`${describe}; c3x_hash_all "$@"` : describe;
      }),
    ]),
  );
}

/** A path with a line end is alone in its group: tools disagree on how to print its name beside a hash. */
function groupsOf(subjects: readonly PathSubject[]): readonly (readonly PathSubject[])[] {
  const groups: PathSubject[][] = [];
  let open: PathSubject[] | undefined;
  for (const subject of subjects) {
    if (pathOf(subject).includes("\n")) {
      groups.push([subject]);
      open = undefined;
    } else if (open === undefined || open.length === pathsAtOnce) {
      open = [subject];
      groups.push(open);
    } else open.push(subject);
  }
  return groups;
}

/**
 * @param stdout what {@link askPaths} printed for the same paths and the same `hash`
 * @returns one for each path, in their order
 * @throws AnswerError when it printed something else: an object came or went meanwhile, or a tool is missing
 */
export function parsePaths(
  stdout: Buffer,
  subjects: readonly PathSubject[],
  hash: boolean,
): readonly Found<PathFacts | DanglingLink>[] {
  const { found, rest } = takePaths(stdout, subjects, hash);
  if (rest.length > 0)
    throw new AnswerError("could not be read: the response about paths has unexpected extra lines");
  return found;
}

/** An answer that goes on with something else. */
export interface PathAnswers {
  readonly found: readonly Found<PathFacts | DanglingLink>[];
  /** The answers about paths that were looked at one by one. */
  readonly apart: ReadonlySet<Found<unknown>>;
  readonly rest: Buffer;
}

/** Like {@link parsePaths}, for an answer that goes on with something else. */
export function takePaths(stdout: Buffer, subjects: readonly PathSubject[], hash: boolean): PathAnswers {
  let position = 0;
  const next = () => {
    const end = stdout.indexOf("\n", position);
    if (end < 0) throw new AnswerError("could not be read: the response about paths is incomplete");
    const line = stdout.toString("utf8", position, end);
    position = end + 1;
    return line;
  };
  const apart = new Set<Found<unknown>>();
  const found = groupsOf(subjects).flatMap((group) => {
    const kinds = group.map(([path]) => parseKind(next(), next, hash, path));
    const stats = kinds.map((kind) => (hasStat(kind) ? parseStat(kind, next(), next(), next()) : undefined));
    const hashes = kinds.map((kind) => (hash && kind === "f" ? parseHash(next()) : undefined));
    return kinds.map((kind, i) => {
      if (typeof kind === "string") return foundOf(kind, stats[i], hashes[i]);
      apart.add(kind);
      return kind;
    });
  });
  return { found, apart, rest: stdout.subarray(position) };
}

const hasStat = (kind: unknown): kind is string => typeof kind === "string" && /^[dfno]$/.test(kind);

/** A word, or all about a path that was looked at by itself. */
function parseKind(
  word: string,
  next: () => string,
  hash: boolean,
  path: string,
): string | Found<PathFacts | DanglingLink> {
  if (word.startsWith("@")) {
    const found = parseKind(next(), next, hash, path);
    return foundAs(
      typeof found === "string" ? foundOf(found, undefined, undefined) : found,
      realPath(path, word.slice(1)),
    );
  }
  if (!word.startsWith("!")) return word;
  const [marker, cause] = word.split(" ");
  if (marker === "!u") return unreadable(next(), parseFailureCause(cause));
  if (word === "!x") return { state: "present", facts: { kind: "dangling", link: true, followed: true } };
  const [, place, uid, owner] = /^!([pq])(\d+):(.*)$/.exec(word) ?? [];
  if (owner !== undefined) {
    const user = { uid: Number(uid), owner };
    const squatter = place === "p" ? { ...user, parentSquatter: user } : { ...user, squatted: true as const };
    return { state: "present", facts: { kind: "dangling", link: true, squatter } };
  }
  const parts =
    /^!(?<kind>[dfno])(?<link>l?)(?<shared>s?)(?<hidden>h?)(?<squatted>q?)(?:p(?<uid>\d+):(?<owner>.*))?$/.exec(
      word,
    )?.groups;
  if (parts === undefined) return word.slice(1);
  const kind = parts.kind!;
  const facts: PathFacts = {
    ...parseStat(kind, next(), next(), next()),
    link: parts.link !== "",
    ...(parts.shared === "" ? {} : { shared: true }),
    ...(parts.hidden === "" ? {} : { hidden: true }),
    ...(parts.squatted === "" ? {} : { squatted: true }),
    ...(parts.owner === undefined ? {} : { parentSquatter: { uid: Number(parts.uid), owner: parts.owner } }),
  };
  return foundOf(kind, facts, hash && kind === "f" ? parseHash(next()) : undefined);
}

/** Undefined where the other path is but another spelling. */
export const realPath = (path: string, real: string): RealNames | undefined =>
  plainPath(real) === plainPath(path) ? undefined : { [path]: plainPath(real) };

function foundOf(
  kind: string,
  facts: PathFacts | undefined,
  sha256: string | undefined,
): Found<PathFacts | DanglingLink> {
  if (kind === "a") return { state: "absent" };
  if (kind === "x") return { state: "present", facts: { kind: "dangling", link: true } };
  if (kind === "u") return unreadable("is in a directory that the user cannot access", "search-denied");
  if (facts === undefined)
    throw new AnswerError(`could not be read: the response about paths has the unknown file type "${kind}"`);
  return { state: "present", facts: sha256 === undefined ? facts : { ...facts, sha256 } };
}

function parseStat(kind: string, numbers: string, owner: string, group: string): PathFacts {
  const fields = /^([0-7]+) (\d+) (\d+) (\d+) (\d+)$/.exec(numbers);
  if (fields === null || owner === "" || group === "") {
    throw new AnswerError(
      `could not be read: expected the mode, owner, group, size and link count, but the host returned "${numbers}"`,
    );
  }
  return {
    kind: kind === "d" ? "directory" : kind === "o" ? "other" : "file",
    link: false,
    mode: Number.parseInt(fields[1]!, 8),
    uid: Number(fields[2]),
    gid: Number(fields[3]),
    size: Number(fields[4]),
    names: Number(fields[5]),
    owner,
    group,
  };
}

/** A backslash says that the name after it is escaped: sha256sum(1). */
function parseHash(line: string): string {
  const hash = /^\\?([0-9a-f]{64})(?: |$)/.exec(line)?.[1];
  if (hash === undefined)
    throw new AnswerError(`could not be read: expected a hash, but the host returned "${line}"`);
  return hash;
}
