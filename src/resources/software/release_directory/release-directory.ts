/**
 * @module Defines `conn3x_release_directory`, which creates one release of an application in `PATH/releases/VERSION`.
 *
 * It avoids these bugs of Capistrano, Ansistrano and similar tools (see test/e2e/circuits/release.test.ts):
 * - A rollback selects the directory of an interrupted or failed deployment (capistrano#351, #1800).
 * - A shared path cannot be linked if the release contains it (ansistrano/deploy#145), or lacks its parent directory (#238).
 * - The link for a nested shared path has a wrong target (ansistrano/deploy#102).
 * - Every run creates a new release and restarts the application.
 */

import {
  type ApplyRequest,
  defineStep,
  definiteValue,
  describeEach,
  errorAt,
  hasAnyChange,
  listRevertedDrift,
  type ModifyRequest,
  markBlocking,
  type Operation,
  type Planned,
  type PreconditionRequest,
  type Problems,
  pathConflictWarning,
  pathLock,
  reportReadFailure,
  requireAccounts,
  type ValidateRequest,
  warningAt,
} from "../../framework/index.ts";
import { parseDigest } from "../download/fetch.ts";
import {
  type CompleteRelease,
  getReleasePath,
  type ReleaseFacts,
  releaseFacts,
} from "../shared/release-records.ts";
import { adoptRelease, createRelease, restoreLinks } from "./operations.ts";
import { originSettings, type ReleaseDirectorySettings, releaseDirectorySettings } from "./schema.ts";

type PlannedRelease = Planned<ReleaseDirectorySettings>;

export const releaseDirectoryKind = defineStep({
  name: "release_directory",
  description:
    "Creates one release of an application in `PATH/releases/VERSION`, from an archive or a Git repository. The step fetches the files, links the shared paths and runs the build commands. If any of these fails or is interrupted, the next apply deletes the directory and starts again. A complete release is reused without network access and is never built again, so changes to `build` or `owner` take effect with the next version. Changes to its files are not reported as drift. The step fails if the release on the host came from a different archive or `ref`. If `PATH/current` leads to a release that Conn3x did not create, the step adopts that release without comparing its files. It does not switch to the release or delete old ones. For a whole deployment, use the [`conn3x//release`](../../../circuits/release/README.md) module. Removing the step does not change the host.",
  example: `step "release" {
  release_directory {
    path       = "/srv/shop"
    version    = "v2.1.0"
    repository = "https://git.example.org/shop.git"
    owner      = "www-data"
    build      = ["make"]
  }
}`,
  settings: releaseDirectorySettings,
  validate: validateOrigin,
  occupies: {
    id: { from: ["path", "version"], format: ({ settings }) => getReleasePath(settings) },
    lock: pathLock,
    claims: ({ settings }) => requireAccounts(settings, "owner", "user"),
  },
  read: {
    query: releaseFacts,
    exists: ({ facts, settings }) => findRelease(settings, facts) !== undefined,
    values: ({ facts, settings }) => ({
      build_id: findRelease(settings, facts)?.buildId ?? null,
      unlinked: [...facts.unlinked],
      migrated: [...facts.migrated],
      ...(facts.isAdopted === true && facts.current !== settings.version && { adopted: false }),
    }),
    warnings: ({ settings, facts }) =>
      facts.unshared.map((name) =>
        warningAt(
          "shared",
          "release-path-not-shared",
          "Path is not shared",
          `${getReleasePath(settings)}/${name} is not a link to the shared path, so the next release will lack its contents${isForeign(settings, facts) ? "" : ", which are lost when this one is pruned"}. Move any data to ${settings.path}/shared/${name}. Then delete the path from the release and apply again, or deploy a new version.`,
        ),
      ),
    differences: {
      unlinked: ({ found }) =>
        describeEach(
          found.unlinked,
          (name) => `${name} does not lead to the shared path.`,
          "Some links to shared paths are missing.",
        ),
    },
    onFailure: reportReadFailure("release"),
  },
  preconditions: checkExistingDirectory,
  plan: {
    modify: planRelease,
    predict: ({ planned, facts }) => ({
      adopted: facts !== undefined && facts.current === planned.version && isForeign(planned, facts),
    }),
  },
  apply: applyRelease,
  display: {
    details: ({ before, after }) => listRevertedDrift(before.unlinked, after.unlinked),
  },
});

/** Checks whether Conn3x did not create a release, and has adopted it or is about to. */
const isForeign = ({ version }: Pick<PlannedRelease, "version">, facts: ReleaseFacts): boolean =>
  facts.isAdopted === true || facts.adoptable === version;

const findRelease = (
  settings: Pick<PlannedRelease, "version">,
  facts: ReleaseFacts,
): CompleteRelease | undefined =>
  isForeign(settings, facts)
    ? { buildId: "adopted", origin: "" }
    : (facts.releases.get(definiteValue(settings.version) ?? "") ?? undefined);

function validateOrigin({ isSet }: ValidateRequest<ReleaseDirectorySettings>): Problems {
  if (!originSettings.some(isSet)) {
    const detail =
      'The step does not specify the files of the release. Set one of "url", "source" or "repository".';
    return [errorAt("url", "missing-argument", "Missing release source", detail)];
  }
  if (isSet("url") && !isSet("checksum") && !isSet("checksum_url")) {
    const detail =
      'Without a checksum, hosts could receive different files under the same version. Set "checksum" or "checksum_url".';
    return [errorAt("checksum", "missing-argument", "Missing checksum", detail)];
  }
  return [];
}

/** Returns the origin of the files in the form `METHOD:VALUE`, or an empty string if it is unknown. */
function getOrigin({ repository, ref, version, checksum, source_sha256 }: PlannedRelease): string {
  if (repository !== null) return definiteValue(ref ?? version) === undefined ? "" : `ref:${ref ?? version}`;
  const digest = definiteValue(source_sha256) ?? parseDigest(definiteValue(checksum));
  return digest === undefined ? "" : `digest${digest.length}:${digest}`;
}

function checkExistingDirectory({
  planned,
  facts,
}: PreconditionRequest<ReleaseDirectorySettings, ReleaseFacts>): Problems {
  const version = definiteValue(planned.version);
  if (version === undefined) return [];
  const directory = getReleasePath({ path: planned.path, version });
  if (facts.isOccupied && !facts.releases.has(version) && !isForeign(planned, facts))
    return [
      pathConflictWarning(
        `${directory} exists, but is not a release that Conn3x created or found as the current one`,
      ),
    ];
  const release = findRelease(planned, facts);
  if (release === undefined) {
    if (definiteValue(planned.source) === undefined || planned.source_sha256 !== null) return [];
    const detail = `The host does not have release ${version}, and the archive ${planned.source} is missing or unreadable on the controller. Check the path in "source".`;
    return [markBlocking(errorAt("source", "local-file-read-failed", "Failed to read local file", detail))];
  }
  const [method, wanted] = getOrigin(planned).split(":");
  const [recordedMethod, recorded] = release.origin.split(":");
  // Origins of different types cannot be compared, such as a tag and a checksum.
  if (method !== recordedMethod || wanted === recorded) return [];
  const noun = method === "ref" ? "the Git reference" : "an archive with the checksum";
  const detail = `${directory} was created from ${noun} ${recorded}, but the configuration specifies ${wanted}. A complete release is never overwritten. To deploy other files, choose a new version. To roll back, also restore the source of that version.`;
  return [
    markBlocking(errorAt("version", "release-source-changed", "Release has a different source", detail)),
  ];
}

function planRelease({ diff, localFiles }: ModifyRequest<ReleaseDirectorySettings>): void {
  const isOtherRelease = hasAnyChange(diff, ["version"]);
  const source = definiteValue(diff.get("source"));
  const file = source === undefined ? undefined : localFiles.get(source);
  if (!diff.isKnown("source")) diff.setNewComputed("source_sha256");
  else if (file?.state === "file") diff.setNew("source_sha256", file.sha256);
  // The archive of a deployed release may have been deleted from the controller, which is not a change.
  else if (source !== undefined && !isOtherRelease) diff.clear("source_sha256");
  else diff.setNew("source_sha256", null);
  // The first host of a rollout reads this attribute of the later hosts, so it must be known before they are applied.
  if (diff.creating) diff.setNew("migrated", []);
  if (isOtherRelease) diff.setNewComputed("build_id");
  if (isOtherRelease && !diff.creating) diff.setNew("adopted", false);
  if (isOtherRelease || !diff.isIgnored("shared")) diff.setNew("unlinked", []);
}

function applyRelease({
  desired,
  facts,
}: ApplyRequest<ReleaseDirectorySettings, ReleaseFacts>): readonly Operation[] {
  if (findRelease(desired, facts) === undefined) return createRelease(desired, facts, getOrigin(desired));
  return [
    ...(facts.adoptable === desired.version ? [adoptRelease(desired, facts)] : []),
    ...(facts.unlinked.length === 0 || desired.unlinked === null
      ? []
      : [restoreLinks(desired, facts.unlinked)]),
  ];
}
