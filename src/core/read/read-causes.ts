/**
 * @module Estimates whether an earlier change affects the result of a read (rule L2). A wrong estimate writes no stale
 * value, because the apply repeats every read that a change could have affected.
 */

import { posix } from "node:path";
import { getRoute, getSshBlock } from "../../host/login/index.ts";
import { HostChanges } from "../../model/changes.ts";
import { hasFileType } from "../../model/claim.ts";
import { getKeyPath, type Key, pathKey, splitSegment, startsWithPath } from "../../model/key.ts";
import { isWrite, listObjects, type Transition } from "../../model/transition.ts";
import type { LiveReadKind } from "../../resources/framework/kind.ts";
import { hasUnknown } from "../../resources/framework/known-setting-values.ts";
import { type Mentions, parseMentions } from "../../resources/framework/reads/mentions.ts";
import { kinds } from "../../resources/index.ts";
import { isWithin } from "../../values/host-path.ts";
import { memoize } from "../../values/memoize.ts";
import { isPlainObject, type Plain } from "../../values/plain-data.ts";
import { attributeEntries } from "../../values/schema/schema.ts";
import { isNull, type Value } from "../../values/value.ts";
import { listStoredClaims } from "../claims/list-claims.ts";
import type { PlacedChange } from "../forecast/instance-transition.ts";
import { runsForeignCode } from "../guards/kind-safeguards.ts";
import { toEarlierTransitions } from "../plan/completed-changes.ts";
import type { RefreshedStep } from "../plan/host-record.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** The effect of the earlier changes on the result of a read. */
export type ReadEffect = "none" | "possible" | "likely";

/** A read with the result that its host has now. */
export interface CurrentRead {
  readonly kind: LiveReadKind;
  readonly object: Value;
  /** The read's own place in the host model. */
  readonly step: Transition;
  /** Returns the result of {@link hasKnownSource}. */
  readonly hasSource: () => boolean;
}

/** Estimates the effect of the changes that precede a read. The first case that applies determines the result. */
export function estimateEffect(read: CurrentRead, changes: readonly PlacedChange[]): ReadEffect {
  const { liveRead } = read.kind;
  const object = plainObject(read.object);
  const watched = liveRead.listWatchedPaths(object);
  const transitions = changes.flatMap(toEarlierTransitions);
  // The empty key stands for the whole host.
  if (!mayChange(transitions, read.step, watched?.map(toKey) ?? [[]])) return "none";

  const { paths: files, words } = liveRead.findInputs(object);
  if (files.length === 0 || files.some(isVolatile)) return "likely";
  const paths = watched ?? files;
  if (mayChange(transitions.map(withoutUnlimitedReach), read.step, paths.map(toKey))) return "likely";
  if (sharesName(words, transitions.flatMap(listObjectNames))) return "likely";

  const unlimited = changes.filter((change) => toEarlierTransitions(change).some(hasUnlimitedReach));
  if (unlimited.some((change) => refersTo(change, paths))) return "likely";
  const mayComeFromProgram = unlimited.some(({ type }) => runsForeignCode(type)) && !read.hasSource();
  return mayComeFromProgram ? "likely" : "possible";
}

/**
 * Checks whether other steps, with or without a change, create all input files of a read. The embedded engine calls this
 * when it plans the read, and an external engine when it refreshes it.
 */
export function hasKnownSource(context: ProviderContext, kind: LiveReadKind, object: Value): boolean {
  const { paths: files } = kind.liveRead.findInputs(plainObject(object));
  const session = findSession(context, getSshBlock(object));
  if (files.length === 0 || session === undefined) return false;
  const { instances, refreshed } = context.plannedChanges.on(getRoute(session));
  const steps = context.engine === "embedded" ? instances : refreshed;
  const created = steps.flatMap((step) => listCreatedFiles(step));
  return files.every((file) => created.some((path) => isVariantOf(file, path)));
}

/** A directory does not count, because its step does not determine the contents. */
const listCreatedFiles = memoize(({ kind, planned }: RefreshedStep): readonly string[] => {
  const claims = listStoredClaims(kind.type, planned).filter(
    ({ role }) => role !== "needs" && role !== "forbids",
  );
  const directories = listPaths(listObjects(claims.filter((claim) => hasFileType(claim, "directory"))));
  return listPaths(listObjects(claims)).filter((path) => !directories.includes(path));
});

const toKey = (path: string): Key => pathKey(posix.resolve(path));

const listPaths = (keys: readonly Key[]): readonly string[] => keys.flatMap((key) => getKeyPath(key) ?? []);

function mayChange(transitions: readonly Transition[], step: Transition, keys: readonly Key[]): boolean {
  const changes = new HostChanges(transitions);
  return keys.some((key) => changes.changesBefore(step, key) !== "no");
}

const hasUnlimitedReach = ({ reach }: Transition): boolean => reach.allExcept !== undefined;

const withoutUnlimitedReach = (transition: Transition): Transition => ({
  ...transition,
  reach: { changes: transition.reach.changes ?? [] },
});

/** The kernel and the services change these files, although no step claims them. */
const isVolatile = (path: string): boolean =>
  ["/proc", "/sys", "/run", "/var/run", "/var/log"].some((directory) => isWithin(path, directory));

/** Checks whether a path is another one, possibly with an extension. For example, ssh-keygen writes KEY and KEY.pub. */
const isVariantOf = (path: string, other: string): boolean => path === other || path.startsWith(`${other}.`);

/** Checks whether the settings of a change name one of the paths, a directory above it, or the program that it belongs to. */
function refersTo(change: PlacedChange, paths: readonly string[]): boolean {
  const mentions = findMentions(change);
  if (mentions === undefined) return true;
  const isNamed = (path: string) =>
    mentions.paths.some((named) => isVariantOf(path, named) || isWithin(path, named));
  return paths.some(isNamed) || sharesName(mentions.words, paths.flatMap(listPathNames));
}

/** Returns the paths and words in the settings of a change, or undefined if a setting is unknown. */
const findMentions = memoize(({ type, before, after }: PlacedChange): Mentions | undefined => {
  const { name, schema } = kinds.get(type)!;
  const object = plainObject(isNull(after) ? before : after);
  const values = attributeEntries(schema)
    .filter(([, { required, optional, internal }]) => (required || optional) && !internal)
    .filter(([setting, { hostEffect }]) => hostEffect !== false && setting !== "triggers")
    .map(([setting]) => object[setting] ?? null);
  return values.some(hasUnknown)
    ? undefined
    : parseMentions([name, ...values.flatMap(listStrings)].join(" "));
});

function listStrings(value: Plain): readonly string[] {
  if (typeof value === "string") return [value];
  if (Array.isArray(value)) return value.flatMap(listStrings);
  return isPlainObject(value) ? Object.values(value).flatMap(listStrings) : [];
}

/** Returns the names of the packages, services, directories and other objects that a transition changes. */
const listObjectNames = ({ stored, claims }: Transition): readonly string[] =>
  listObjects([...stored, ...claims].filter(isWrite)).flatMap((key) =>
    startsWithPath(key) ? listPathNames(getKeyPath(key)!) : splitSegment(key[0]!)[1],
  );

/** The directories of the Filesystem Hierarchy Standard that belong to no particular program. */
const commonDirectories = "etc usr var opt srv tmp home root bin sbin lib local share".split(" ");

/** Returns the components of a path that may identify a program, without their extensions. */
const listPathNames = (path: string): readonly string[] =>
  path
    .split("/")
    .map((component) => posix.parse(component).name.replace(/^\./, ""))
    .filter((name) => !commonDirectories.includes(name));

const minNameLength = 3;

/** Checks whether a name in one list starts with a name in the other, as `sshd` starts with `ssh`. */
function sharesName(first: readonly string[], second: readonly string[]): boolean {
  const isDistinctive = (name: string) => name.length >= minNameLength;
  const others = second.filter(isDistinctive);
  return first
    .filter(isDistinctive)
    .some((name) => others.some((other) => name.startsWith(other) || other.startsWith(name)));
}
