/** @module Declares the settings of `conn3x_git`. */

import {
  absolutePath,
  bool,
  credentialFlag,
  credentialsKey,
  driftList,
  each,
  hostPath,
  laterEdits,
  matching,
  number,
  oneOf,
  onRemove,
  rejectLineBreaks,
  rejectUrlCredentials,
  type Show,
  string,
  stringList,
  wholeNumber,
} from "../../framework/index.ts";
import { asDirectoryOwner, directoryOwnerSetting, programDirectoryRoles } from "../shared/run-as-owner.ts";
import { timeout, toLocalPath } from "../shared/settings.ts";

/** Checks whether a value is a full SHA-1 or SHA-256 commit hash. */
export const isCommit = (ref: unknown): ref is string =>
  typeof ref === "string" && /^([0-9a-f]{40}|[0-9a-f]{64})$/.test(ref);

export const isPgpKey = (key: string): boolean => key.includes("-----BEGIN PGP PUBLIC KEY BLOCK-----");

const checkSshKey = matching(
  /^(ssh|ecdsa|sk)-\S+ [A-Za-z0-9+/=]+( .*)?\n?$/,
  'a public key such as "ssh-ed25519 AAAA…"',
);

/** Validates the location of a repository. Returns an error message, or undefined if it is valid. */
export const checkRepositoryUrl = (url: string, show: Show): string | undefined =>
  rejectUrlCredentials(url, "use login_user and login_password, or ssh_key_file") ??
  matching(/^(\/\P{Cc}*|\w[\w.@+-]*:(?!:)\P{Cc}+)$/u, "a URL, USER@SERVER:PATH or an absolute path")(
    url,
    show,
  );

/** Validates the name of a branch, tag or commit. See git-check-ref-format(1). */
export const checkRefName = matching(
  /^(?![-+/])(?!.*(\.\.|@\{))[^\s\p{Cc}~^:?*[\\]+$/u,
  "a branch name, a tag name or a commit hash",
);

const checkoutFlags = { computed: true, observed: true, follows: ["path"] } as const;

export const gitSettings = {
  path: {
    ...absolutePath({ fills: true, delivers: ["path"] }, programDirectoryRoles([".git"])),
    inheritsHostValue: true,
  } as const,
  url: string({
    required: true,
    inheritsHostValue: true,
    observed: true,
    description:
      "The location of the repository as seen from the host: a URL, `USER@SERVER:PATH` or an absolute path. It is configured as the remote `origin`. If Git runs as root or the login, a repository on the host itself is rejected if an untrusted user can modify it.",
    check: checkRepositoryUrl,
    hostPath: { role: "read", ...asDirectoryOwner, select: (url: string) => [toLocalPath(url) ?? []].flat() },
  }),
  ref: string({
    optional: true,
    description:
      "The branch, tag or commit to check out. A full reference name such as `refs/pull/7/head` is also accepted. A commit must be given as its full hash. Defaults to the repository's default branch.",
    check: checkRefName,
  }),
  update: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether to follow the branch. If this is `true`, every plan queries the repository for the latest commit of the branch. For a tag, the plan warns if the tag has moved, and ignores an unreachable repository. A commit that is already checked out needs no network access. Defaults to `true`.",
  }),
  depth: number({
    optional: true,
    hostEffect: false,
    description:
      "The number of commits of history to fetch. A change takes effect at the next fetch. By default, the full history is fetched.",
    check: wholeNumber(1),
  }),
  submodules: bool({
    optional: true,
    default: true,
    description: "Whether to check out submodules recursively. Defaults to `true`.",
  }),
  local_changes: oneOf(["refuse", "discard", "keep"], {
    optional: true,
    hostEffect: false,
    description:
      "How to handle local commits and local edits to tracked files. `refuse` (the default) reports them as drift, and fails instead of overwriting them. `discard` reverts them, but keeps untracked and ignored files. `keep` does not report edits, and preserves them as long as Git can carry them over to the new commit.",
  }),
  signed_by: stringList({
    optional: true,
    description:
      "The public keys that are trusted to sign the code, in OpenSSH or ASCII-armored OpenPGP format. The commit, or the tag that `ref` names, is checked out only if one of these keys signed it. Other keys that the host trusts are ignored.",
    check: (keys, show) =>
      keys.length === 0
        ? "must contain at least one key. To skip signature verification, remove the setting"
        : each((key) => (isPgpKey(key) ? undefined : checkSshKey(key, () => "")))(keys, show),
  }),
  owner: directoryOwnerSetting("git"),
  login_user: string({
    optional: true,
    hostEffect: false,
    description:
      "The user name that is sent with `login_password`. Defaults to `git`, which servers accept with a token.",
    check: rejectLineBreaks,
  }),
  login_password: string({
    optional: true,
    hostEffect: false,
    sensitive: true,
    writeOnly: "login_password_set",
    credential: { refresh: true },
    description:
      "The password or access token for an HTTP or HTTPS `url`. It is sent only to that server, also for submodules. It is never stored in a plan, the state or the checkout, and accepts ephemeral values. The owner of the checkout can read it while git runs. Changing it does not update the step. It requires Git 2.31.",
    check: rejectLineBreaks,
  }),
  login_password_set: credentialFlag("login_password"),
  credentials: credentialsKey,
  ssh_key_file: string({
    optional: true,
    hostEffect: false,
    description:
      "The path on the host of the private key to use for an SSH `url`. The server must be listed in the owner's or the system-wide `known_hosts` file. The key may belong to another user, but is rejected if every user can modify or create it.",
    check: hostPath,
    hostPath: { role: "read", guarded: true, user: "owner" },
  }),
  timeout,
  commit: string({ ...checkoutFlags, description: "The commit that is checked out." }),
  branch: string({
    ...checkoutFlags,
    description: "The branch that is checked out, or null if a tag or commit is checked out.",
  }),
  upstream: string({
    ...checkoutFlags,
    description:
      "The latest commit on the tracked remote branch, if it differs from the last applied commit. Otherwise, the value is null.",
  }),
  modified: driftList(
    ["path"],
    "The tracked files and submodules that differ from the checked-out commit. The list also contains an entry if the checkout directory is not owned by `owner`.",
  ),
  later_edits: laterEdits,
  on_remove: onRemove,
};

export type GitSettings = typeof gitSettings;
