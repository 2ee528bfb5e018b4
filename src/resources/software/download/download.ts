/**
 * @module `conn3x_download`: a file that the host fetches from a URL.
 *
 * Faults of `get_url`, `remote_file` and their like that it avoids (test/e2e/software/download.test.ts): a new URL is ignored
 * because the file exists; every run downloads again; a truncated transfer or an error page replaces a good file; a damaged
 * file goes unnoticed without a checksum; credentials follow a redirect to another server.
 *
 * Reported in ansible/ansible#45491, #64016.
 */

import { produceFile } from "../../../host/shell/put-script.ts";
import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import type { ResourceDiff } from "../../../revision/resource-diff.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { changesAny } from "../../framework/drift-list.ts";
import type { StepKind } from "../../framework/kind.ts";
import type { Operation } from "../../framework/operation.ts";
import { printHeld } from "../../framework/paths/held.ts";
import { refusedFor } from "../../framework/paths/in-the-way.ts";
import {
  adjustMetadata,
  exactPrincipals,
  importPath,
  namedOwners,
  observeMetadata,
  pathId,
} from "../../framework/paths/settings.ts";
import { refuseSquattedFile } from "../../framework/paths/squatted.ts";
import type { PathSubject } from "../../framework/paths/subject.ts";
import {
  checkFilePlan,
  describeNonFile,
  type FileFacts,
  fileFacts,
  isFile,
  removeFile,
} from "../../framework/paths/whole-file.ts";
import { failures } from "../../framework/programs.ts";
import type { Found } from "../../framework/reading.ts";
import { putRequest, writeOptionsOf } from "../../framework/text/write.ts";
import { timeoutOf } from "../shared/settings.ts";
import { digestOf, fetchAdvice, fetchTo, verifyChecksum } from "./fetch.ts";
import { downloadSchema } from "./schema.ts";

export const downloadKind: StepKind<FileFacts, PathSubject> = {
  role: "step",
  name: "download",
  type: "conn3x_download",
  example: `step "agent" {
  download {
    url          = "https://example.com/v1.4.2/agent"
    checksum_url = "https://example.com/v1.4.2/SHA256SUMS"
    path         = "/usr/local/bin/agent"
    mode         = "0755"
  }
}`,
  schema: downloadSchema,
  id: pathId,
  imported: importPath,
  facts: fileFacts,
  isOurs: isFile,
  observe: (facts, object) =>
    facts.kind === "dangling"
      ? object
      : {
          ...object,
          // An import cannot know where the file came from.
          url: object.url ?? "",
          ...observeMetadata(facts, object),
          sha256: facts.sha256 ?? null,
        },
  exact: (facts, observed) => (facts.kind === "dangling" ? {} : exactPrincipals(facts, observed)),
  plan: planDownload,
  planCheck: checkFilePlan,
  needs: namedOwners,
  asFound: ["url", "checksum", "sha256"],
  exclusive: pathId.of,
  operate: operateDownload,
  remove: removeFile,
};

/** An unknown `sha256` is what makes an apply download. */
function planDownload(diff: ResourceDiff): void {
  const digest = digestOf(diff.get("checksum"));
  const isEdited = changesAny(
    diff,
    digest === undefined ? ["url", "checksum", "checksum_url", "triggers"] : ["checksum"],
  );
  if (!isEdited && diff.isTheirs("url")) return;
  if (digest?.length === 64) diff.setNew("sha256", digest);
  else if (isEdited || diff.prior("sha256") !== diff.lastApplied("sha256")) diff.setNewComputed("sha256");
}

function operateDownload(want: PlainObject, found: Found<FileFacts>): readonly Operation[] {
  const path = String(want.path);
  if (found.state === "unreadable") return [refuse(`${path} ${found.why}`)];
  const download = { ...write(want, `download ${path}`, fetchTo(want, newFile)), ...fetchAdvice(want) };
  if (found.state === "absent") return [download];
  const { facts } = found;
  const other = describeNonFile(path, want, facts);
  if (other !== undefined) return [refuse(other)];
  if (facts.kind !== "file" || facts.sha256 !== want.sha256) return [download];
  const squatted = refuseSquattedFile(path, facts, want);
  if (squatted) return [squatted];
  const adjust = adjustMetadata(path, want, facts);
  if (adjust.length === 0 || !facts.shared) return adjust;
  // Where others can swap the file meanwhile, only a new file gets an owner and a mode.
  if (facts.hidden) return [download];
  const copy = script`${printHeld(path, false, "")} >${newFile} || exit`;
  return [
    write(
      want,
      `set owner and mode of ${path}`,
      lines([copy, verifyChecksum({ checksum: String(facts.sha256) }, newFile)]),
    ),
  ];
}

const refuse = (problem: string): Operation => ({
  do: "refuse",
  code: "download-blocked",
  summary: "Cannot download the file",
  detail: refusedFor(problem),
});

const newFile = raw('"$held"');

const write = (want: PlainObject, purpose: string, produce: Script): Operation => ({
  do: "script",
  script: lines([failures, produceFile({ ...putRequest(writeOptionsOf(want)), parents: true }, produce)]),
  purpose,
  own: true,
  timeout: timeoutOf(want),
  work: `download ${String(want.path)}`,
});
