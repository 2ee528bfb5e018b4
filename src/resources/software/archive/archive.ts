/**
 * @module Defines `conn3x_archive`, which extracts a tar or zip archive into a directory.
 *
 * It avoids these bugs of Ansible's `unarchive` and similar tools (see test/e2e/software/archive.test.ts):
 * - Every run reports a change if an owner is set or the archive is a zip file (ansible#57303, #22254).
 * - The owner is not set on directories that have no entry in the archive (#35426).
 * - The mode of the destination directory is overwritten (#21397).
 * - `strip` does not work for zip files.
 * - The archive is downloaded on every run.
 * - Files of the previous version are left behind.
 * - An archive can write outside the destination.
 */

import { hash } from "node:crypto";
import {
  type ApplyRequest,
  type Claim,
  claimMetadata,
  claimPath,
  claimSettings,
  claimUnlistedFiles,
  type DeleteRequest,
  type Desired,
  defineStep,
  definiteValue,
  describeEach,
  describeKeptFiles,
  describeLaterEdits,
  describeLostEdits,
  errorAt,
  getPathKey,
  isKeptDirectory,
  knownEntries,
  lines,
  listPathsWithin,
  listRevertedDrift,
  type ModifyRequest,
  type Operation,
  type Planned,
  type PrefetchRequest,
  type Problems,
  pathLock,
  propertyKey,
  quickScript,
  reportReadFailure,
  requireOwnerAndGroup,
  splitNonEmptyLines,
  truncateDriftList,
  type ValidateRequest,
} from "../../framework/index.ts";
import { fetchAdvice, listFetchPrerequisites, parseDigest } from "../download/fetch.ts";
import { prefetchOperation, takeInput } from "../shared/prefetch.ts";
import { getTimeout } from "../shared/settings.ts";
import { archiveDelivery } from "./delivery.ts";
import {
  installArchive,
  listModifiedFiles,
  prefetchArchive,
  removeManifest,
  uninstallArchive,
  uploadPath,
} from "./install.ts";
import { listArchiveFiles } from "./list-files.ts";
import { type ArchiveFacts, archiveFacts, archiveId } from "./manifest.ts";
import { type ArchiveSettings, archiveSettings, contentSettings, sourceSettings } from "./schema.ts";

export const archiveKind = defineStep({
  name: "archive",
  description:
    "Extracts a tar or zip archive into a directory, which may also contain other files. The format is detected from the content. A tar archive may be uncompressed, or compressed with gzip, bzip2, xz, lzma, zstd, lz4, lzip or compress. The extracted files are recorded in a manifest on the host. A change to the size, modification time or mode of a file is reported as drift, and so is a change to its owner or group if the step sets it. When the archive changes, Conn3x removes any previously extracted files that are not in the new archive. When you remove the step, files whose size or modification time has changed are kept, unless `on_remove` is `delete`. An archive is rejected if it contains absolute paths, `..` components, device files or entries below a symbolic link. Extracted files lose their setuid and setgid bits, and are not writable by the group or by others.",
  example: `step "app" {
  archive {
    url          = "https://downloads.example.org/app-1.4.2.tar.gz"
    checksum_url = "https://downloads.example.org/SHA256SUMS"
    path         = "/opt/app"
    strip        = 1
    owner        = "www-data"
  }
}`,
  settings: archiveSettings,
  validate: validateArchive,
  occupies: {
    id: {
      from: ["path", "name"],
      format: ({ settings }) => archiveId(settings),
      alias: ({ facts }) => facts.realId,
    },
    lock: pathLock,
    reach: "paths",
    claims: ({ settings, realNames }) => [
      ...claimSettings(
        [...getPathKey("directory", settings.path, realNames), `archive:${String(settings.name ?? "")}`],
        {
          url: settings.url,
          source: settings.source,
          host_source: settings.host_source,
          strip: settings.strip,
          include: settings.include,
          exclude: settings.exclude,
          checksum: settings.checksum ?? undefined,
          owner: settings.owner ?? undefined,
          group: settings.group ?? undefined,
        },
      ),
      ...claimPath(settings.path, {
        role: "creates-if-missing",
        type: "directory",
        followsLinks: true,
        owns: "parts",
      }),
      ...claimExtractedFiles(settings),
      ...requireOwnerAndGroup(settings),
    ],
  },
  read: {
    query: archiveFacts,
    followUp: {
      buildProbe: ({ facts, purpose }) =>
        purpose === "plan_removal" && facts.differing.length > 0
          ? { type: "slow", script: listModifiedFiles(facts.manifest) }
          : undefined,
      parse: ({ response, facts }) => ({
        ...facts,
        modified: splitNonEmptyLines(response.stdout.toString()),
      }),
    },
    exists: ({ facts }) => facts.fingerprint !== undefined || (facts.hasStaleManifest ? "remains" : false),
    values: ({ facts }) => ({
      fingerprint: facts.fingerprint ?? null,
      differing: truncateDriftList(facts.differing),
    }),
    differences: {
      fingerprint: ({ found }) => [
        {
          text:
            found.fingerprint === "incomplete"
              ? "The last extraction was interrupted."
              : "The files in the directory were extracted from a different archive or with different settings.",
        },
      ],
      differing: ({ found }) =>
        describeEach(
          found.differing,
          (path) => `${path} has changed or was removed since the extraction.`,
          "Some extracted files have changed or were removed.",
        ),
    },
    onFailure: reportReadFailure("archive"),
  },
  plan: {
    // The read for this check lets the plan of an update report a failed read or a refusal.
    check: () => [],
    modify: planArchive,
  },
  apply: applyArchive,
  delete: deleteArchive,
  removal: {
    describe({ prior, facts: { modified = [], differing } }) {
      // `differing` omits the files that were only edited by later steps.
      const drifted = new Set(differing);
      const paths = modified.filter((path) => drifted.has(path));
      return prior.on_remove === "delete" ? describeLostEdits(paths) : describeKeptFiles(paths);
    },
  },
  import: {
    format: "PATH or PATH:NAME",
    parse({ id }) {
      const [, path = id, name] = /^(.*):([\w.-]+)$/.exec(id) ?? [];
      return { path, name };
    },
  },
  delivery: { ...archiveDelivery, listFiles: ({ settings, facts }) => listArchiveFiles(settings, facts) },
  execution: { prefetch, verifyInputs },
  display: {
    details: ({ before, after }) => [
      ...listRevertedDrift(before.differing, after.differing),
      ...describeLaterEdits(before, after),
    ],
  },
});

function claimExtractedFiles({ path, name, owner, group }: Planned<ArchiveSettings>): readonly Claim[] {
  const files = claimUnlistedFiles(path, `archive ${String(name ?? "")}`, "differing");
  return [
    { ...files, remedy: 'Add the file to the "exclude" list of the archive, or use another path.' },
    ...claimMetadata(path, { owner, group }).map(({ setting, value }) => ({
      ...files,
      key: propertyKey(files.key, setting),
      setting,
      value,
      remedy: `Give both steps the same "${setting}", or remove it from the archive.`,
    })),
  ];
}

function validateArchive({ config, isSet }: ValidateRequest<ArchiveSettings>): Problems {
  if (!sourceSettings.some(isSet))
    return [
      errorAt(
        "url",
        "missing-argument",
        "Missing archive source",
        'The step does not specify which archive to extract. Set one of "url", "source" or "host_source".',
      ),
    ];
  if (definiteValue(config.checksum_url) !== undefined && !isSet("url"))
    return [
      errorAt(
        "checksum_url",
        "checksum-requires-url",
        "Checksum setting requires a URL",
        'The setting "checksum_url" can only be used together with "url". To verify an archive from "source" or "host_source", set "checksum" instead.',
      ),
    ];
  if (definiteValue(config.path)?.includes("\n"))
    return [
      errorAt(
        "path",
        "newline-in-path",
        "Invalid line break in path",
        "An archive cannot be extracted into a directory whose path contains a line break. Choose a different path.",
      ),
    ];
  return [];
}

const fingerprintInputs = [...contentSettings, "source_sha256"] as const;

type ArchiveFingerprintInputs = Pick<Desired<ArchiveSettings>, (typeof fingerprintInputs)[number]>;

/**
 * Hashes the settings that affect the extracted files, to detect when the archive must be extracted again. The archive
 * itself is identified by its checksum if available, and otherwise by its URL or path.
 */
function computeFingerprint(settings: ArchiveFingerprintInputs): string {
  const digests = new Set([settings.source_sha256, parseDigest(settings.checksum)].filter(Boolean));
  const parts = [
    digests.size > 0 ? [...digests] : [settings.url, settings.checksum_url, settings.host_source],
    knownEntries(settings.triggers),
    settings.strip ?? 0,
    settings.include?.toSorted() ?? [],
    settings.exclude?.toSorted() ?? [],
    settings.owner,
    settings.group,
  ];
  return hash("sha256", JSON.stringify(parts)).slice(0, 32);
}

function planArchive({ diff, localFiles }: ModifyRequest<ArchiveSettings>): void {
  const source = definiteValue(diff.get("source"));
  const file = source === undefined ? undefined : localFiles.get(source);
  if (file?.state === "unreadable")
    diff.veto(
      "source",
      "local-file-read-failed",
      "Failed to read local file",
      `The archive ${source} could not be read on the controller: ${file.why}.`,
    );
  if (diff.isKnown("source")) diff.setNew("source_sha256", file?.state === "file" ? file.sha256 : null);
  else diff.setNewComputed("source_sha256");

  if (fingerprintInputs.every((name) => diff.isKnown(name))) {
    // The cast is needed because Object.fromEntries loses the types of the entries. All values are known at this point.
    const inputs = Object.fromEntries(
      fingerprintInputs.map((name) => [name, diff.get(name)]),
    ) as ArchiveFingerprintInputs;
    const fingerprint = computeFingerprint(inputs);
    if (
      fingerprint === diff.lastApplied("fingerprint") &&
      sourceSettings.some((name) => diff.isIgnored(name))
    )
      return;
    diff.setNew("fingerprint", fingerprint);
  } else diff.setNewComputed("fingerprint");
  diff.setNew("differing", []);
}

function applyArchive({
  desired,
  facts,
  ownership,
  prefetched,
}: ApplyRequest<ArchiveSettings, ArchiveFacts>): readonly Operation[] {
  const { manifest, fingerprint, differing } = facts;
  const wanted = computeFingerprint(desired);
  if (fingerprint === wanted && (differing.length === 0 || desired.differing === null)) return [];
  const unpack: Operation = {
    do: "script",
    script: installArchive(
      desired,
      manifest,
      wanted,
      listPathsWithin(ownership.kept, desired.path),
      prefetched,
      facts.edited,
    ),
    purpose: `extract the archive into ${desired.path}`,
    dedicatedChannel: true,
    timeout: getTimeout(desired),
    work: manifest,
    ...fetchAdvice(desired),
  };
  return [...(prefetched === undefined ? uploadSource(desired, uploadPath(manifest)) : []), unpack];
}

function uploadSource(
  { source, source_sha256 }: Desired<ArchiveSettings>,
  path: string,
): readonly Operation[] {
  if (source === null) return [];
  // The plan sets source_sha256 whenever source is set.
  const content = { localPath: source, sha256: source_sha256! };
  return [{ do: "put", path, content, mode: 0o600, follow: false, parents: true, isNew: true }];
}

function prefetch(request: PrefetchRequest<ArchiveSettings>): readonly Operation[] {
  const { desired, directory, followsChanges } = request;
  // An earlier step often writes this file.
  if (desired.host_source !== null && followsChanges) return [];
  const upload = `${directory}/upload`;
  return [
    ...uploadSource(desired, upload),
    prefetchOperation(request, {
      fetch: prefetchArchive(desired, desired.source === null ? undefined : upload),
      prerequisites: desired.url === null ? [] : listFetchPrerequisites(desired),
      isPinned: (desired.checksum ?? desired.source) !== null,
      ...fetchAdvice(desired),
    }),
  ];
}

function verifyInputs(
  request: PrefetchRequest<ArchiveSettings>,
  directories: ReadonlyMap<string, string>,
): readonly Operation[] {
  const { desired, followsChanges } = request;
  const supplied = directories.get(desired.host_source ?? "");
  if (supplied === undefined || !followsChanges) return [];
  const fetch = lines([takeInput(supplied), prefetchArchive(desired, "input")]);
  return [prefetchOperation(request, { fetch, isPinned: false })];
}

function deleteArchive({
  prior: { path, on_remove },
  facts,
  ownership,
}: DeleteRequest<ArchiveSettings, ArchiveFacts>): readonly Operation[] {
  const { manifest } = facts;
  if (facts.hasStaleManifest)
    return [quickScript(`remove the manifest of ${path}`, removeManifest(manifest))];
  if (facts.fingerprint === undefined) return [];
  return [
    {
      do: "script",
      script: uninstallArchive(path, manifest, {
        keepsModified: on_remove !== "delete",
        keepsDirectory: isKeptDirectory(ownership, path),
        edited: facts.edited,
        sharedNames: listPathsWithin(ownership.kept, path),
      }),
      purpose: `remove the archive's files from ${path}`,
      dedicatedChannel: true,
      work: manifest,
    },
  ];
}
