/**
 * @module `conn3x_archive`: the files of a tar or zip archive in a directory.
 *
 * Faults of Ansible's `unarchive` and its like that it avoids (test/e2e/software/archive.test.ts): "changed" on every run with an
 * owner or a zip file (ansible#57303, #22254); no owner for directories that the archive only implies (#35426); the mode of the
 * destination replaced (#21397); no `strip` for zip; a download on every run; files of the old version left behind; writes
 * outside the destination.
 */

import { createHash } from "node:crypto";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { ResourceDiff } from "../../../revision/resource-diff.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { driftDetails, shortened } from "../../framework/drift-list.ts";
import type { LocalFiles, StepKind } from "../../framework/kind.ts";
import { guarded, obstacle } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { namedOwners } from "../../framework/paths/settings.ts";
import { entriesOf, stringsOf } from "../../framework/plain-settings.ts";
import { digestOf, fetchAdvice } from "../download/fetch.ts";
import { timeoutOf } from "../shared/settings.ts";
import { installArchive, uninstallArchive, uploadPath } from "./install.ts";
import { type ArchiveFacts, type ArchiveSubject, archiveFacts, archiveId } from "./manifest.ts";
import { archiveSchema, contentSettings, sources } from "./schema.ts";

export const archiveKind: StepKind<ArchiveFacts, ArchiveSubject> = {
  role: "step",
  name: "archive",
  type: "conn3x_archive",
  example: `step "app" {
  archive {
    url          = "https://example.com/app-1.4.2.tar.gz"
    checksum_url = "https://example.com/SHA256SUMS"
    path         = "/opt/app"
    strip        = 1
    owner        = "www-data"
  }
}`,
  schema: archiveSchema,
  id: { from: ["path", "name"], of: archiveId, alias: (facts) => (facts as ArchiveFacts).realId },
  shown: { details: driftDetails("differing") },
  importForm: "PATH or PATH:NAME",
  imported(identity) {
    const [, path = identity, name] = /^(.*):([\w.-]+)$/.exec(identity) ?? [];
    return { path, ...(name && { name }) };
  },
  check: checkArchive,
  localFiles: ["source"],
  facts: archiveFacts,
  isOurs: ({ fingerprint }) => fingerprint !== undefined,
  observe: ({ fingerprint, differing }, object) => ({
    ...object,
    fingerprint: fingerprint ?? null,
    differing: shortened(differing),
  }),
  plan: planArchive,
  needs: namedOwners,
  asFound: contentSettings,
  exclusive: ({ path }) => String(path),
  ...guarded<ArchiveFacts>({ noun: "archive", operate: operateArchive, remove: removeArchive }),
};

function checkArchive(config: PlainObject): readonly Diagnostic[] {
  if (sources.every((name) => config[name] === null))
    return [
      obstacle(
        "url",
        "missing-argument",
        "Missing archive",
        "An archive needs one of url, source and host_source.",
      ),
    ];
  if (typeof config.checksum_url === "string" && config.url === null)
    return [
      obstacle(
        "checksum_url",
        "checksum-requires-url",
        "Checksum list without a URL",
        "checksum_url goes with url. Use checksum instead.",
      ),
    ];
  if (typeof config.path === "string" && config.path.includes("\n"))
    return [
      obstacle("path", "newline-in-path", "Path has a line break", "Archives cannot be unpacked there."),
    ];
  return [];
}

/** An archive is known by its checksum, and only without one by where it comes from. */
function fingerprintOf(object: PlainObject): string {
  const digests = new Set([object.source_sha256, digestOf(object.checksum)].filter(Boolean));
  const parts = [
    digests.size > 0 ? [...digests] : [object.url, object.checksum_url, object.host_source],
    entriesOf(object.triggers),
    object.strip ?? 0,
    stringsOf(object.include).toSorted(),
    stringsOf(object.exclude).toSorted(),
    object.owner,
    object.group,
  ];
  return createHash("sha256").update(JSON.stringify(parts)).digest("hex").slice(0, 32);
}

function planArchive(diff: ResourceDiff, local: LocalFiles): void {
  const source = diff.get("source");
  const file = typeof source === "string" ? local.get(source) : undefined;
  if (file?.state === "unreadable")
    diff.veto(
      "source",
      "local-file-read-failed",
      "Local file cannot be read",
      `${String(source)} on this machine: ${file.why}.`,
    );
  if (diff.isKnown("source")) diff.setNew("source_sha256", file?.state === "file" ? file.sha256 : null);
  else diff.setNewComputed("source_sha256");

  const names = [...contentSettings, "source_sha256"];
  if (names.every((name) => diff.isKnown(name))) {
    const fingerprint = fingerprintOf(Object.fromEntries(names.map((name) => [name, diff.get(name)])));
    if (fingerprint === diff.lastApplied("fingerprint") && sources.some((name) => diff.isTheirs(name)))
      return;
    diff.setNew("fingerprint", fingerprint);
  } else diff.setNewComputed("fingerprint");
  diff.setNew("differing", []);
}

function operateArchive(want: PlainObject, facts: ArchiveFacts): readonly Operation[] {
  const { manifest, fingerprint, differing } = facts;
  const wanted = fingerprintOf(want);
  if (fingerprint === wanted && (differing.length === 0 || want.differing === null)) return [];
  const unpack: Operation = {
    do: "script",
    script: installArchive(want, manifest, wanted),
    purpose: `unpack the archive into ${String(want.path)}`,
    own: true,
    timeout: timeoutOf(want),
    work: manifest,
    ...fetchAdvice(want),
  };
  if (typeof want.source !== "string") return [unpack];
  const content = { localPath: want.source, sha256: String(want.source_sha256) };
  return [
    { do: "put", path: uploadPath(manifest), content, mode: 0o600, follow: false, parents: true },
    unpack,
  ];
}

function removeArchive(prior: PlainObject, facts: ArchiveFacts): readonly Operation[] {
  const path = String(prior.path);
  if (facts.fingerprint === undefined) return [];
  const { manifest } = facts;
  return [
    {
      do: "script",
      script: uninstallArchive(path, manifest),
      purpose: `remove the archive's files from ${path}`,
      own: true,
      work: manifest,
    },
  ];
}
