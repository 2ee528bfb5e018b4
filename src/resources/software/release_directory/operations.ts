/**
 * @module Builds the operations that create a release. The release is built at its final path, because build tools store
 * absolute paths, for example in a Python environment. Only the last operation records it as complete.
 */

import { randomBytes } from "node:crypto";
import {
  type Desired,
  enterParentDirectory,
  exitOnRefusal,
  knownEntries,
  lines,
  makeLink,
  normalizeSlashes,
  type Operation,
  programCheckFunctions,
  raw,
  requireNoSquattedParent,
  type Script,
  type ScriptOperation,
  script,
  syncFileSystem,
  walkFunctions,
} from "../../framework/index.ts";
import { extract, refuseExternalLinks } from "../archive/extract.ts";
import { downloadToFile, fetchAdvice, verifyChecksum } from "../download/fetch.ts";
import { checkOut } from "../git/check-out.ts";
import {
  discardRelease,
  enterRecords,
  getRecordsPath,
  getReleasePath,
  type ReleaseFacts,
  writeRecord,
} from "../shared/release-records.ts";
import { runAsOwner } from "../shared/run-as-owner.ts";
import { getTimeout } from "../shared/settings.ts";
import linkSharedLibrary from "./link-shared.sh";
import type { ReleaseDirectorySettings } from "./schema.ts";

type DesiredRelease = Desired<ReleaseDirectorySettings>;

/** All operations have the same `work` key, so that a retry does not overlap with the build of an interrupted run. */
const toOperation = (desired: DesiredRelease, purpose: string, body: Script): ScriptOperation => ({
  do: "script",
  script: body,
  purpose,
  dedicatedChannel: true,
  timeout: getTimeout(desired),
  work: `release ${getReleasePath(desired)}`,
});

const runInRelease = (desired: DesiredRelease, body: Script): Script =>
  runAsOwner({ path: getReleasePath(desired), owner: desired.owner }, body);

const getSharedDirectory = ({ path }: DesiredRelease): string => `${normalizeSlashes(path)}/shared`;

/** Returns a script that creates the missing shared directories among `names`, and fails if another path is missing. */
const provideSharedPaths = (desired: DesiredRelease, names: readonly string[]): Script =>
  lines([
    walkFunctions,
    ...names.map((name) => {
      const target = `${getSharedDirectory(desired)}/${name}`;
      const onMissing = desired.shared_directories?.map(normalizeSlashes).includes(name)
        ? createSharedDirectory(target, desired.owner)
        : script`c3x_fail ${`the shared path ${target} does not exist. Create it in an earlier step.`}`;
      return script`[ -e ${target} ] || ${onMissing}`;
    }),
  ]);

/** The directory is not reported to the core, because the application still needs it after the step is removed. */
const createSharedDirectory = (path: string, owner: string | null): Script => script`(
${exitOnRefusal(path)}
[ ! -L ${path} ] || c3x_refuse 'is a broken symbolic link. Mount or create its target first'
c3x_report_token=
trap c3x_remove_created EXIT
c3x_cd_create ${path} || c3x_refuse "$c3x_reason"
${requireNoSquattedParent(owner ?? undefined)}
${owner === null ? raw("") : script`[ "$c3x_created" -eq 0 ] || chown -- ${owner} . || exit`}
trap - EXIT
) || exit`;

const linkSharedPaths = (desired: DesiredRelease, names: readonly string[], replace: "y" | "n"): Script =>
  lines([
    raw(linkSharedLibrary),
    ...names.map((name) => script`c3x_link_shared ${getSharedDirectory(desired)} ${name} ${replace} || exit`),
  ]);

/** Returns the operation that adds missing links to a complete release. */
export const restoreLinks = (desired: DesiredRelease, names: readonly string[]): Operation =>
  toOperation(
    desired,
    `link the shared paths into ${getReleasePath(desired)}`,
    lines([
      programCheckFunctions,
      provideSharedPaths(desired, names),
      runInRelease(desired, linkSharedPaths(desired, names, "n")),
    ]),
  );

/**
 * Returns a script that enters the records directory and gives the list of migrations to the owner. A current release
 * without a record is adopted, so that it can be rolled back to. It has been running, so it needs no migration.
 */
function updateRecords({ path, owner }: DesiredRelease, { migrated, adoptable }: ReleaseFacts): Script {
  const adopted = adoptable === undefined ? [] : [adoptable];
  return lines([
    enterRecords(path, owner),
    writeRecord("migrated", [...new Set([...migrated, ...adopted])], owner),
    ...adopted.map((version) => writeRecord(`${version}.adopted`)),
  ]);
}

/** Returns the operation that adopts the current release without changing its files. */
export const adoptRelease = (desired: DesiredRelease, facts: ReleaseFacts): Operation =>
  toOperation(desired, `adopt ${getReleasePath(desired)}`, updateRecords(desired, facts));

/**
 * Returns the operations that discard any remains of the release, and then fetch, link and build it.
 *
 * @param origin the origin of the files, which is stored in the release's record
 */
export function createRelease(
  desired: DesiredRelease,
  facts: ReleaseFacts,
  origin: string,
): readonly Operation[] {
  const { path, version, owner, repository } = desired;
  const directory = getReleasePath(desired);
  const shared = desired.shared?.map(normalizeSlashes) ?? [];
  const build = desired.build ?? [];
  const current = `${normalizeSlashes(path)}/current`;
  // If the current release was deleted from the host, its link must not expose the files while they are rebuilt.
  const isCurrent = facts.current === version;
  const prepare = lines([
    programCheckFunctions,
    provideSharedPaths(desired, shared),
    enterRecords(path, owner),
    ...(isCurrent
      ? [
          script`(${enterParentDirectory(current, false)}
rm -f ./current) || exit`,
        ]
      : []),
    discardRelease(desired, moveAside(version)),
  ]);
  const complete = lines([
    ...(repository === null ? [] : [script`(${runInRelease(desired, raw("rm -rf .git"))}) || exit`]),
    updateRecords(desired, facts),
    // The files must be on the disk before the record, in case the host loses power.
    syncFileSystem,
    writeRecord(`${version}.release`, [`${randomBytes(8).toString("hex")} ${origin}`]),
    ...(isCurrent
      ? [
          makeLink(
            { path: current, target: `releases/${version}`, directoryOwner: owner ?? undefined },
            "new",
          ).script,
        ]
      : []),
  ]);
  const link = runInRelease(desired, linkSharedPaths(desired, shared, "y"));
  return [
    toOperation(desired, `prepare ${directory}`, prepare),
    ...(repository === null ? extractArchive(desired) : [checkOutCommit(desired, repository)]),
    ...(shared.length === 0 ? [] : [toOperation(desired, `link the shared paths into ${directory}`, link)]),
    ...build.map((command, i) => ({
      ...toOperation(desired, `build ${directory}`, runBuildCommand(desired, command)),
      showsProgress: true,
      subject: build.length === 1 ? "the build command" : `build command ${i + 1} of ${build.length}`,
      advice: `The incomplete release stays in ${directory} for inspection. The next apply creates it again from the start.`,
    })),
    toOperation(desired, `record ${directory} as complete`, complete),
  ];
}

/**
 * Returns a script that frees the path of a release whose remains cannot be deleted. The remains are recorded as an
 * incomplete release, so that `release_retention` reports them and retries the deletion.
 */
function moveAside(version: string): Script {
  const name = `undeleted-${randomBytes(4).toString("hex")}`;
  return script`${writeRecord(`${name}.release`)}
${writeRecord(`${name}.undeleted`)}
c3x_rename ${`../${version}`} ${`../${name}`} || exit`;
}

/** Returns the operations that extract the archive in a private directory, and then move the files to the release's path. */
function extractArchive(desired: DesiredRelease): readonly Operation[] {
  const { path, version, url, source, owner } = desired;
  const directory = getReleasePath(desired);
  const upload = `${version}.upload`;
  const file = raw("archive");
  const body = script`${programCheckFunctions}
${enterRecords(path, owner)}
trap ${script`rm -f -- ${upload}`.text} EXIT
trap 'exit 1' HUP INT TERM PIPE
c3x_extract_release() {
umask 022
c3x_drop_inherited ${owner ?? ""}
${url === null ? takeUpload(desired, upload) : downloadToFile({ ...desired, url }, file)}
${verifyChecksum(url === null ? desired.checksum : null, file)}
${extract({ ...desired, path: directory, host_source: null, include: null })}
c3x_label_tree tree "\${PWD%/*/*}"/${version} || exit
${owner === null ? raw("") : script`uid=$(id -u -- ${owner}) && chown -hR -- "$uid:$(id -g -- ${owner})" tree || exit`}
${desired.allow_external_links === true ? raw("") : script`if [ -O tree ] || c3x_is_protected "$(c3x_stat %u ./tree)"; then ${refuseExternalLinks}; fi`}
chmod 755 tree && c3x_rename ./tree ${`../../${version}`}
}
c3x_staged ${version} c3x_extract_release`;
  const unpack = {
    ...toOperation(desired, `extract the archive into ${directory}`, body),
    ...fetchAdvice(desired),
  };
  if (source === null) return [unpack];
  // The preconditions ensure that the file could be read during the plan.
  const content = { localPath: source, sha256: desired.source_sha256! };
  const target = `${getRecordsPath(path)}/${upload}`;
  return [{ do: "put", path: target, content, mode: 0o600, follow: false, isNew: true }, unpack];
}

/** Returns a script that links the upload into the staging directory, and verifies that no user has replaced it. */
const takeUpload = (
  { source_sha256 }: DesiredRelease,
  name: string,
): Script => script`ln -- ${`../${name}`} archive || exit
if [ -n "$c3x_shared" ]; then
  if [ -L archive ] || [ ! -f archive ] || [ ! -O archive ]; then c3x_refuse 'was modified during the operation'; fi
  ${verifyChecksum(source_sha256, raw("archive"))}
fi`;

function checkOutCommit(desired: DesiredRelease, url: string): Operation {
  const ref = desired.ref ?? desired.version;
  const checkout = { url, ref, depth: 1, submodules: true, commit: null, branch: null } as const;
  const body = script`${checkOut({ ...desired, ...checkout, local_changes: "discard" }, undefined)}
[ -z "$branch" ] || c3x_fail "$ref is a branch, so hosts could receive different code under the same version. Set ref to a tag, or to the branch's commit $commit."
rm -rf REVISION && printf '%s\n' "$commit" >REVISION`;
  return toOperation(desired, `check out ${getReleasePath(desired)}`, runInRelease(desired, body));
}

/**
 * Returns a script that runs a build command as the owner. The command is passed through a pipe to keep it out of the
 * process list. Its output goes to standard error, which the error message of a failed script shows.
 */
const runBuildCommand = (desired: DesiredRelease, command: string): Script =>
  runInRelease(
    desired,
    lines([
      ...[...knownEntries(desired.environment), ...knownEntries(desired.secret_environment)].map(
        ([name, value]) => script`export ${`${name}=${value}`}`,
      ),
      script`printf %s ${command} | /bin/sh -ec 'eval "$(cat)"' >&2`,
    ]),
  );
