/**
 * @module The operations that write and remove a file.
 */

import type { PlainObject } from "../../../values/plain.ts";
import type { Operation } from "../../framework/operation.ts";
import { refusedFor } from "../../framework/paths/in-the-way.ts";
import { adjustMetadata } from "../../framework/paths/settings.ts";
import { refuseSquattedFile } from "../../framework/paths/squatted.ts";
import { describeNonFile, type FileFacts, isFile } from "../../framework/paths/whole-file.ts";
import type { Found } from "../../framework/reading.ts";
import { putContent, writeOptionsOf } from "../../framework/text/write.ts";
import { contentOf } from "./content.ts";

export function operateFile(want: PlainObject, found: Found<FileFacts>): readonly Operation[] {
  const path = String(want.path);
  if (found.state === "unreadable") return [refuse(`${path} ${found.why}`)];
  const wanted = contentOf(want);
  if (wanted === undefined) return leaveContent(path, want, found);
  const put = putContent(wanted.content, writeOptionsOf(want));
  if (found.state === "absent") return [{ ...put, parents: true, isNew: true }];
  const { facts } = found;
  const problem = describeNonFile(path, want, facts);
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

const refuse = (problem: string): Operation => ({
  do: "refuse",
  code: "file-change-blocked",
  summary: "Cannot write the file",
  detail: refusedFor(problem),
});
