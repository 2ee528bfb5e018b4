/**
 * @module Reads, checks and removes a regular file that a step manages as a whole, such as a `file` or a `download`.
 */
import { createHash } from "node:crypto";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { lines } from "../../../host/shell/script.ts";
import { sweepBeside } from "../../../host/shell/temporary-files.ts";
import type { Plain, PlainObject } from "../../../values/plain.ts";
import { Unknown } from "../../../values/value.ts";
import { findKeyPathLockout } from "../accounts/key-path-lockout.ts";
import type { PlanContext } from "../kind.ts";
import { type Operation, reportKept } from "../operation.ts";
import type { FactQuery, Found } from "../reading.ts";
import { sharing } from "../split-query.ts";
import { inTheWay } from "./in-the-way.ts";
import { askPaths, type DanglingLink, type PathFacts, parsePaths, pathsQuery } from "./path-facts.ts";
import { removeFileAt } from "./remove-file.ts";
import { follows, type PathSubject, pathOf, pathSubject } from "./subject.ts";
import { noWritingInPlace, otherNames } from "./writing.ts";

/** What the file is to hash to, as far as that is known: null where it is not. */
export const hashWanted = ({ sha256, secret_content: secret }: PlainObject): Plain =>
  typeof secret === "string" ? hashOf(Buffer.from(secret, "utf8")) : (sha256 ?? null);

/** Lower-case hexadecimal SHA-256. */
export const hashOf = (bytes: Buffer): string => createHash("sha256").update(bytes).digest("hex");

export interface FetchedContent {
  readonly content?: Buffer;
  /** Of content that stays on the host. */
  readonly lineCount?: number;
}

/** Metadata and hash, and the bytes where they were looked at. */
export type FileFacts = (PathFacts & FetchedContent) | DanglingLink;

export const fileFacts: FactQuery<FileFacts, PathSubject> = {
  subject: pathSubject,
  split: sharing(pathsQuery),
  ask: (subjects, acts) =>
    lines([...(acts ? [sweepBeside(subjects.map(pathOf))] : []), askPaths(subjects, true)]),
  parse: (stdout, subjects) => parsePaths(stdout, subjects, true),
};

/** Whether the wanted file is there. Without `follow`, a link to one is another thing. */
export const isFile = (facts: FileFacts, object: PlainObject): boolean =>
  facts.kind === "file" && !(facts.link && !follows(object));

/** Describes the object at the path if it is not a regular file. A symbolic link is no obstacle without `follow`: it is replaced. */
export function describeNonFile(path: string, want: PlainObject, facts: FileFacts): string | undefined {
  if (facts.kind === "file" || facts.kind === "dangling") return undefined;
  if (facts.link && !follows(want)) return undefined;
  return `${path} is ${facts.kind === "directory" ? "a directory" : "no regular file"}`;
}

export function checkFilePlan(
  object: PlainObject,
  found: Found<FileFacts>,
  around?: PlanContext,
): readonly Diagnostic[] {
  if (found.state !== "present" || object.follow instanceof Unknown) return [];
  const problem = describeNonFile(String(object.path), object, found.facts);
  if (problem !== undefined) return [inTheWay(problem)];
  const { facts } = found;
  if (facts.kind !== "file" || !isFile(facts, object)) return [];
  const lockout = findKeyPathLockout(object, facts, around);
  return facts.sha256 === hashWanted(object)
    ? lockout
    : [...lockout, ...otherNames(object, facts.names), ...noWritingInPlace(object, facts)];
}

export function removeFile(prior: PlainObject, found: Found<FileFacts>): readonly Operation[] {
  const path = String(prior.path);
  if (found.state === "absent") return [];
  if (found.state === "unreadable") {
    return [
      {
        do: "refuse",
        code: "file-removal-blocked",
        summary: "Cannot remove the file",
        detail: `On the host, ${path} ${found.why}.`,
      },
    ];
  }
  const { facts } = found;
  // What has replaced the file since is not ours to remove.
  if (!isFile(facts, prior) || facts.kind !== "file") return [];
  const purpose = `remove ${path}`;
  const remove = removeFileAt(path, { follow: facts.link });
  // A link may have been turned to a file that Conn3x never wrote: only what was written through it goes.
  const isWritten =
    !facts.link ||
    prior.secret_intact === true ||
    (facts.sha256 !== undefined && facts.sha256 === prior.sha256);
  return [{ do: "script", script: isWritten ? remove : reportKept, purpose, own: false }];
}
