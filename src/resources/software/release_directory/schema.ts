/** @module Declares the settings of `conn3x_release_directory`. */

import {
  bool,
  credentialFlag,
  driftList,
  each,
  environmentVariables,
  matching,
  normalizeSlashes,
  type Plain,
  string,
  stringList,
  stringMap,
} from "../../framework/index.ts";
import { archiveSettings } from "../archive/schema.ts";
import { checkUrl, fetchSettings } from "../download/fetch.ts";
import { checkRefName, checkRepositoryUrl, gitSettings } from "../git/schema.ts";
import { applicationPath, checkVersion } from "../shared/release-records.ts";
import { directoryOwnerSetting } from "../shared/run-as-owner.ts";
import { toLocalPath } from "../shared/settings.ts";

/** The mutually exclusive settings that specify the origin of the files. */
export const originSettings = ["url", "source", "repository"] as const;

/** Schema flags for the settings that only take effect when a release is created. */
const creationFlags = { optional: true, hostEffect: false } as const;

const checkSharedPath = matching(
  /^(?!(.*\/)?\.\.?(\/|$))[^/\p{Cc}]+(\/[^/\p{Cc}]+)*\/?$/u,
  'a relative path without "." or ".." components, such as "public/uploads"',
);

function checkNoOverlap(paths: readonly string[]): string | undefined {
  const overlaps = paths.some((inner, i) =>
    paths.some((outer, j) => i !== j && `${inner}/`.startsWith(`${outer}/`)),
  );
  return overlaps ? "must not list a path twice, or together with one of its parent directories" : undefined;
}

/** Returns the targets of the shared links if there is a build, which can follow any link in them. */
function listBuildInputs(
  names: readonly Plain[],
  { path, build }: { readonly path?: unknown; readonly build?: unknown },
): readonly string[] {
  if (typeof path !== "string" || build === null || (Array.isArray(build) && build.length === 0)) return [];
  return names.filter((name) => typeof name === "string").map((name) => `${path}/shared/${name}`);
}

export const releaseDirectorySettings = {
  // The effective user writes the records, and the owner runs Git and the build.
  path: applicationPath(
    { role: "managed", guarded: true, user: "owner" },
    { role: "managed", user: "owner" },
  ),
  version: string({
    required: true,
    description:
      "The name of the release, which is created in `PATH/releases/VERSION`. If it changes, the directory of the previous version stays on the host.",
    check: checkVersion,
  }),
  url: string({
    ...creationFlags,
    oneOf: "origin",
    description:
      "The URL from which the host downloads a tar or zip archive. It requires `checksum` or `checksum_url`. Exactly one of `url`, `source` and `repository` is required.",
    check: checkUrl,
  }),
  source: string({
    ...creationFlags,
    oneOf: "origin",
    localFile: true,
    description:
      "The path of a tar or zip archive on the controller. A literal relative path starts in its module's directory, and a computed one in the root module's. The file may be missing if the release is already on the host.",
    check: matching(/./, "the path of a file"),
  }),
  login_user: gitSettings.login_user,
  login_password: {
    ...gitSettings.login_password,
    credential: {},
    description: gitSettings.login_password.description.replace("`url`", "`repository`"),
  },
  login_password_set: gitSettings.login_password_set,
  ...fetchSettings,
  checksum: { ...fetchSettings.checksum, hostEffect: true } as const,
  strip: { ...archiveSettings.strip, inheritsHostValue: false } as const,
  exclude: {
    ...archiveSettings.exclude,
    inheritsHostValue: false,
    description:
      "Shell patterns for the paths in the archive to skip. They are matched after `strip` is applied.",
  } as const,
  allow_external_links: archiveSettings.allow_external_links,
  repository: string({
    ...creationFlags,
    oneOf: "origin",
    description:
      "The location of a Git repository as seen from the host: a URL, `USER@SERVER:PATH` or an absolute path. Submodules are included. The commit hash is written to the file `REVISION`, and `.git` is deleted after the build.",
    check: checkRepositoryUrl,
    hostPath: { role: "read", user: "owner", select: (url: string) => [toLocalPath(url) ?? []].flat() },
  }),
  ref: string({
    optional: true,
    description:
      "The tag or full commit hash to check out. A branch is rejected, because hosts could then receive different code under the same version. Defaults to `version`.",
    check: checkRefName,
  }),
  signed_by: { ...gitSettings.signed_by, ...creationFlags },
  ssh_key_file: gitSettings.ssh_key_file,
  owner: {
    ...directoryOwnerSetting("git"),
    ...creationFlags,
    description:
      "The name of the user who owns the files of a new release. Git and the build commands run as this user. If it is root or the login, untrusted users must be unable to modify `PATH/releases` and, if there are build commands, anything in the shared paths. Defaults to the effective user.",
  },
  shared: stringList({
    optional: true,
    description:
      "The relative paths that become links to the same paths in `PATH/shared`, which must exist unless they are in `shared_directories`. In a new release, the links replace any files at these paths before the build starts. In an existing release, only missing links are added.",
    check: (paths, show) => each(checkSharedPath)(paths, show) ?? checkNoOverlap(paths.map(normalizeSlashes)),
    hostPath: { role: "executed", user: "owner", select: listBuildInputs },
  }),
  shared_directories: stringList({
    ...creationFlags,
    description:
      "The paths in `shared` that are created as directories of `owner` if they are missing from `PATH/shared`. An existing directory or link is left unchanged.",
    check: each(checkSharedPath),
  }),
  build: stringList({
    ...creationFlags,
    description:
      "The commands that build a new release. Each one runs with `/bin/sh -e` in the release's directory, and has its own `timeout`.",
    check: each(matching(/\S/, "a command")),
  }),
  environment: stringMap({
    ...creationFlags,
    description: "Environment variables for the build commands.",
    check: environmentVariables,
  }),
  secret_environment: stringMap({
    optional: true,
    hostEffect: false,
    sensitive: true,
    writeOnly: "secret_environment_set",
    description:
      "Environment variables with secrets for the build commands, such as the token of a package registry. They are never stored in the state, and accept ephemeral values. If they are set, the output of the build is not shown. Changing them does not build the release again.",
    check: environmentVariables,
  }),
  secret_environment_set: credentialFlag("secret_environment"),
  source_sha256: string({
    computed: true,
    reveals: ["source"],
    description: "The SHA-256 checksum of `source`, or null if `source` is not set.",
  }),
  build_id: string({
    computed: true,
    internal: true,
    observed: true,
    recorded: true,
    description:
      "A random identifier that the release receives when it is completed on the host. It does not change when the release is reused.",
  }),
  adopted: bool({
    computed: true,
    internal: true,
    description:
      "Whether this version, which Conn3x did not create, has been the current release since the step's first apply.",
  }),
  unlinked: driftList([], "The paths in `shared` whose link is missing from the release."),
  migrated: stringList({
    computed: true,
    internal: true,
    observed: true,
    recorded: true,
    volatile: true,
    description:
      "The last 100 lines of `PATH/releases/.conn3x/migrated`, in which `conn3x//release` lists the versions whose migration has run. Each new release gives the file to its `owner`.",
  }),
};

export type ReleaseDirectorySettings = typeof releaseDirectorySettings;
