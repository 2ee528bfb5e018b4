/**
 * @module Defines `conn3x_download`, which manages a file that the host downloads from a URL.
 *
 * It avoids these bugs of `get_url`, `remote_file` and similar tools (ansible/ansible#45491, #64016; see
 * test/e2e/software/download.test.ts):
 * - A new URL is ignored because the file already exists.
 * - The file is downloaded on every run.
 * - A truncated transfer or an error page replaces a valid file.
 * - A corrupted file is not detected unless a checksum is set.
 * - Credentials are forwarded to another server after a redirect.
 */

import {
  type ApplyRequest,
  adjustMetadata,
  checkWholeFile,
  claimMetadata,
  claimSettings,
  claimWholeFile,
  type Desired,
  defineStep,
  definiteValue,
  deleteWholeFile,
  describeLaterEdits,
  describeNonFile,
  describePathConflict,
  describeWholeFileRemoval,
  type FailureCause,
  type FileFacts,
  findOutdatedFiles,
  getPathKey,
  hasAnyChange,
  lines,
  type ModifyRequest,
  type Operation,
  observeMetadata,
  pathId,
  pathImport,
  pathLock,
  printPinnedFile,
  produceFile,
  programCheckFunctions,
  putRequest,
  type Refusal,
  raw,
  requireOwnerAndGroup,
  type Script,
  script,
  toOctalMode,
  toWriteOptions,
  wholeFileRead,
} from "../../framework/index.ts";
import { prefetchOperation } from "../shared/prefetch.ts";
import { getTimeout } from "../shared/settings.ts";
import { downloadToFile, fetchAdvice, listFetchPrerequisites, parseDigest, verifyChecksum } from "./fetch.ts";
import { type DownloadSettings, downloadSettings } from "./schema.ts";

export const downloadKind = defineStep({
  name: "download",
  description:
    "Downloads a file on the host with curl or wget. The download is verified before it replaces the existing file. A plan never contacts the server. The file is downloaded again if it has changed on the host or if `checksum` changes. Without `checksum`, a change to `url` or `triggers` also causes a new download. A user who can write to the file can delay its hashing with a huge sparse file.",
  example: `step "agent" {
  download {
    url          = "https://downloads.example.org/v1.4.2/agent"
    checksum_url = "https://downloads.example.org/v1.4.2/SHA256SUMS"
    path         = "/usr/local/bin/agent"
    mode         = "0755"
  }
}`,
  settings: downloadSettings,
  occupies: {
    id: pathId,
    lock: pathLock,
    reach: "paths",
    claims: ({ settings, realNames }) => [
      ...claimSettings(getPathKey("download", settings.path, realNames), {
        url: settings.url,
        checksum: settings.checksum ?? undefined,
      }),
      ...claimWholeFile(settings.path, "download", { role: "delivers", followsLinks: false }),
      ...claimMetadata(settings.path, settings, "file"),
      ...requireOwnerAndGroup(settings),
    ],
  },
  read: {
    ...wholeFileRead(refuse),
    values: ({ facts, settings }) =>
      facts.kind === "dangling"
        ? {}
        : {
            // After an import, `url` is empty because the host has no record of where the file came from.
            url: settings.url ?? "",
            ...observeMetadata(facts, settings),
            sha256: facts.sha256 ?? null,
          },
  },
  plan: {
    modify: planDownload,
    check: checkWholeFile,
  },
  apply: applyDownload,
  delete: deleteWholeFile,
  removal: { describe: describeWholeFileRemoval },
  import: pathImport,
  delivery: {
    // Without a SHA-256 checksum, the hash is only known after the download.
    getHashes: ({ settings, facts }) => ({
      delivered: definiteValue(settings.sha256) ?? getFileHash(facts),
      actual: getFileHash(facts),
    }),
    conceal({ facts, files }) {
      if (facts.kind !== "file" || !files.has("")) return facts;
      const { content: _content, ...rest } = facts;
      return { ...rest, sha256: files.get("")!.sha256 };
    },
  },
  execution: {
    prefetch(request) {
      const { desired, facts, isUpdate } = request;
      // An update of the mode or owner needs no server.
      if (isUpdate && facts !== null && getFileHash(facts) === desired.sha256) return [];
      return [
        prefetchOperation(request, {
          fetch: downloadToFile(desired, raw("content")),
          prerequisites: listFetchPrerequisites(desired),
          isPinned: desired.checksum !== null,
          ...fetchAdvice(desired),
        }),
      ];
    },
  },
  display: { details: ({ before, after }) => describeLaterEdits(before, after) },
});

const getFileHash = (facts: FileFacts): string | undefined =>
  facts.kind === "file" ? facts.sha256 : undefined;

/**
 * Computes the planned value of `sha256`. The apply downloads the file if this value is unknown or differs from the
 * checksum of the file on the host.
 */
function planDownload({ diff }: ModifyRequest<DownloadSettings>): void {
  const digest = parseDigest(definiteValue(diff.get("checksum")));
  const isEdited = hasAnyChange(
    diff,
    digest === undefined ? ["url", "checksum", "checksum_url", "triggers"] : ["checksum"],
  );
  if (!isEdited && diff.isIgnored("url")) return;
  // Undoing an edit requires a new download, and the server may have other content by now.
  const undoesEdit =
    findOutdatedFiles(diff.prior("later_edits"), definiteValue(diff.get("later_edits"))).length > 0;
  if (digest?.length === 64) diff.setNew("sha256", digest);
  else if (isEdited || undoesEdit || diff.prior("sha256") !== diff.lastApplied("sha256"))
    diff.setNewComputed("sha256");
}

function applyDownload({
  desired: settings,
  facts,
  prefetched,
}: ApplyRequest<DownloadSettings, FileFacts | null>): readonly Operation[] {
  const mode = toOctalMode(settings.mode, facts?.kind === "file" ? facts : undefined);
  const desired = { ...settings, mode: mode ?? settings.mode };
  const { path } = desired;
  const fetch =
    prefetched === undefined
      ? downloadToFile(desired, newFile)
      : lines([script`cat ${prefetched} >${newFile} || exit`, verifyChecksum(desired.checksum, newFile)]);
  const download = {
    ...writeOperation(desired, `download ${path}`, fetch),
    ...fetchAdvice(desired),
  };
  if (facts === null) return [download];
  const other = describeNonFile(path, desired, facts);
  if (other !== undefined) return [refuse(other, facts.kind === "directory" ? "is-directory" : undefined)];
  if (facts.kind !== "file" || facts.sha256 !== desired.sha256) return [download];
  const adjust = adjustMetadata(path, desired, facts);
  if (adjust.length === 0 || !facts.shared) return adjust;
  // Other users can write to this directory, so chown and chmod on the existing file would be open to a symlink race.
  // Set the owner and mode on a new copy instead.
  if (facts.hidden || desired.later_edits !== null) return [download];
  const copy = script`${printPinnedFile(path, false, "")} >${newFile} || exit`;
  return [
    writeOperation(
      desired,
      `set the owner and mode of ${path}`,
      lines([copy, verifyChecksum(desired.sha256, newFile)]),
    ),
  ];
}

function refuse(problem: string, cause?: FailureCause): Refusal {
  return {
    do: "refuse",
    code: "download-blocked",
    summary: "Cannot download the file",
    detail: describePathConflict(problem, cause),
  };
}

const newFile = raw('"$held"');

const writeOperation = (desired: Desired<DownloadSettings>, purpose: string, produce: Script): Operation => ({
  do: "script",
  script: lines([
    programCheckFunctions,
    produceFile({ ...putRequest(toWriteOptions(desired)), parents: true }, produce),
  ]),
  purpose,
  dedicatedChannel: true,
  timeout: getTimeout(desired),
  work: `download ${desired.path}`,
});
