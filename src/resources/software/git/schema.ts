/**
 * @module Settings of `conn3x_git`.
 */

import {
  absolutePath,
  bool,
  driftList,
  each,
  hostPath,
  matching,
  number,
  oneOf,
  onRemove,
  string,
  stringList,
  wholeNumber,
  withoutPassword,
} from "../../framework/index.ts";
import { directoryOwner } from "../shared/as-owner.ts";
import { timeout } from "../shared/settings.ts";

/** A full object name, SHA-1 or SHA-256. */
export const isCommit = (ref: unknown): ref is string =>
  typeof ref === "string" && /^([0-9a-f]{40}|[0-9a-f]{64})$/.test(ref);

export const isPgpKey = (key: string): boolean => key.includes("-----BEGIN PGP PUBLIC KEY BLOCK-----");

const sshKey = matching(
  /^(ssh|ecdsa|sk)-\S+ [A-Za-z0-9+/=]+( .*)?\n?$/,
  'a public key such as "ssh-ed25519 AAAA…"',
);

const checkedOut = { computed: true, observed: true, follows: ["path"] } as const;

export const gitSettings = {
  path: {
    ...absolutePath(() => ({ what: "directory", followsLinks: true, fills: true })),
    inheritsHostValue: true,
  } as const,
  url: string({
    required: true,
    inheritsHostValue: true,
    observed: true,
    description:
      "The repository, as the host reaches it: a URL, `USER@SERVER:PATH`, or an absolute path. It becomes the remote `origin`. A repository on the host is refused if a user other than root and the checkout's owner can modify it or the path to it; reach such a repository over SSH.",
    check: (url, show) =>
      withoutPassword(url, "use ssh_key_file, or a credential helper of the owner") ??
      matching(/^(\/\P{Cc}*|\w[\w.@+-]*:(?!:)\P{Cc}+)$/u, "a URL, USER@SERVER:PATH or an absolute path")(
        url,
        show,
      ),
  }),
  ref: string({
    optional: true,
    description:
      "A branch, a tag, a full name such as `refs/pull/7/head`, or a commit with all of its digits. Default: the repository's default branch.",
    check: matching(
      /^(?![-+/])(?!.*(\.\.|@\{))[^\s\p{Cc}~^:?*[\\]+$/u,
      "the name of a branch, a tag or a commit",
    ),
  }),
  update: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether a branch is followed: each plan then asks the repository for its latest commit. Tags and commits need no network. Default true.",
  }),
  depth: number({
    optional: true,
    hostEffect: false,
    description: "Number of commits of history to fetch, from the next fetch on. Default: all.",
    check: wholeNumber(1),
  }),
  submodules: bool({
    optional: true,
    default: true,
    description: "Whether submodules are checked out, recursively. Default true.",
  }),
  local_changes: oneOf(["refuse", "discard", "keep"], {
    optional: true,
    hostEffect: false,
    description:
      "What becomes of edits of tracked files, and of commits made on the host. `refuse` (default): they are drift, and the step fails rather than lose them. `discard`: they are reverted, while untracked and ignored files stay. `keep`: edits are no drift, and stay as long as Git can carry them over.",
  }),
  signed_by: stringList({
    optional: true,
    description:
      "Public keys, OpenSSH or ASCII-armored OpenPGP. The commit, or the tag that `ref` names, must be signed by one of them, or nothing is checked out. Keys that the host trusts do not count.",
    check: (keys, show) =>
      keys.length === 0
        ? "must have a key: leave it out to verify nothing"
        : each((key) => (isPgpKey(key) ? undefined : sshKey(key, () => "")))(keys, show),
  }),
  owner: directoryOwner("git"),
  ssh_key_file: string({
    optional: true,
    hostEffect: false,
    description:
      "Path on the host of the private key for an SSH `url`. The server must be among the known hosts of the owner or the system. A path that any user can create or redirect is refused.",
    check: hostPath,
  }),
  timeout,
  commit: string({ ...checkedOut, description: "The commit that is checked out." }),
  branch: string({
    ...checkedOut,
    description: "The branch that is checked out; null for a tag or a commit.",
  }),
  upstream: string({
    ...checkedOut,
    description: "The latest commit of a followed branch, if that is not the applied one; else null.",
  }),
  modified: driftList(
    ["path"],
    "Tracked files and submodules that differ from the commit, and another owner than `owner`.",
  ),
  on_remove: onRemove,
};

export type GitSettings = typeof gitSettings;
