/**
 * @module The operations that write and remove a file.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { Unknown } from "../../../values/value.ts";
import { findKeyPathLockout } from "../../framework/accounts/key-path-lockout.ts";
import type { Around } from "../../framework/kind.ts";
import { type Operation, reportKept } from "../../framework/operation.ts";
import { inTheWay, refusedFor } from "../../framework/paths/in-the-way.ts";
import { removeFileAt } from "../../framework/paths/remove-file.ts";
import { adjustMetadata } from "../../framework/paths/settings.ts";
import { refuseSquattedFile } from "../../framework/paths/squatted.ts";
import { follows } from "../../framework/paths/subject.ts";
import { noWritingInPlace, otherNames } from "../../framework/paths/writing.ts";
import type { Found } from "../../framework/reading.ts";
import { putContent, writeOptionsOf } from "../../framework/text/write.ts";
import { contentOf, hashWanted } from "./content.ts";
import { type FileFacts, isFile } from "./facts.ts";

export function operateFile(want: PlainObject, found: Found<FileFacts>): readonly Operation[] {
  const path = String(want.path);
  if (found.state === "unreadable") return [refuse(`${path} ${found.why}`)];
  const wanted = contentOf(want);
  if (wanted === undefined) return leaveContent(path, want, found);
  const put = putContent(wanted.content, writeOptionsOf(want));
  if (found.state === "absent") return [{ ...put, parents: true, isNew: true }];
  const { facts } = found;
  const problem = otherThing(path, want, facts);
  if (problem !== undefined) return [refuse(problem)];
  if (!isFile(facts, want) || facts.kind !== "file") return [put];
  if (facts.sha256 !== wanted.sha256) return [put];
  const squatted = refuseSquattedFile(path, facts, want);
  if (squatted) return [squatted];
  const adjust = adjustMetadata(path, want, facts);
  // Where others can turn the name to another file meanwhile, only a new file is given to somebody.
  return adjust.length > 0 && facts.shared ? [put] : adjust;
}

/** The content is somebody else's: what is there stays, and where nothing is there nothing can be made. */
function leaveContent(path: string, want: PlainObject, found: Found<FileFacts>): readonly Operation[] {
  if (found.state === "present" && found.facts.kind === "file") {
    const adjust = adjustMetadata(path, want, found.facts);
    if (adjust.length === 0 || !found.facts.shared) return adjust;
    return [
      refuse(
        `others can change the directory of ${path}, or one above it, so that its owner and mode are only set together with its content, which somebody else owns here`,
      ),
    ];
  }
  return [refuse(`${path} is not a file any more, and somebody else owns its content`)];
}

/** A link is written through, or, without `follow`, replaced whatever it leads to. */
export function otherThing(path: string, want: PlainObject, facts: FileFacts): string | undefined {
  if (facts.kind === "file" || facts.kind === "dangling") return undefined;
  if (facts.link && !follows(want)) return undefined;
  return `${path} is ${facts.kind === "directory" ? "a directory" : "no regular file"}`;
}

export function checkFilePlan(
  object: PlainObject,
  found: Found<FileFacts>,
  around?: Around,
): readonly Diagnostic[] {
  if (found.state !== "present" || object.follow instanceof Unknown) return [];
  const problem = otherThing(String(object.path), object, found.facts);
  if (problem !== undefined) return [inTheWay(problem)];
  const { facts } = found;
  if (facts.kind !== "file" || !isFile(facts, object)) return [];
  const lockout = findKeyPathLockout(object, facts, around);
  return facts.sha256 === hashWanted(object)
    ? lockout
    : [...lockout, ...otherNames(object, facts.names), ...noWritingInPlace(object, facts)];
}

const refuse = (problem: string): Operation => ({
  do: "refuse",
  summary: "Cannot write the file",
  detail: refusedFor(problem),
});

export function removeFile(prior: PlainObject, found: Found<FileFacts>): readonly Operation[] {
  const path = String(prior.path);
  if (found.state === "absent") return [];
  if (found.state === "unreadable") {
    return [
      { do: "refuse", summary: "Cannot remove the file", detail: `On the host, ${path} ${found.why}.` },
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
