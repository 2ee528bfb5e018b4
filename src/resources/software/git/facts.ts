/**
 * @module Reads the status of checkouts, running git as each checkout's owner. See "Porcelain Format Version 2" in
 * git-status(1).
 */

import {
  buildRecordsScript,
  definiteValue,
  type FactQuery,
  lines,
  type Planned,
  parseFailureCause,
  parseRecords,
  pathRuleFunctions,
  quote,
  type ReadResult,
  type ResolvedDirectory,
  raw,
  removeExtraSlashes,
  reportSlowRead,
  type Script,
  type Sections,
  script,
  splitNonEmptyLines,
  takeCauseLines,
  unreadable,
} from "../../framework/index.ts";
import { type EditStatuses, listEditedNames } from "../shared/edited-files.ts";
import {
  asOwnerFunctions,
  parseUnsafeLocation,
  reportLocation,
  reportOwner,
} from "../shared/run-as-owner.ts";
import hashEditsLibrary from "./hash-edits.sh";
import { type GitSettings, isCommit } from "./schema.ts";
import statusLibrary from "./status.sh";
import trustLibrary from "./trust.sh";

export interface GitFacts extends ResolvedDirectory {
  readonly hasGit: boolean;
  /**
   * Whether the path is unusable for a clone, because it is a file or a non-empty directory without a Git repository.
   */
  readonly isOccupied: boolean;
  /** The state of the checkout, or undefined if no commit is checked out. */
  readonly checkout?: GitCheckoutStatus;
  /**
   * The commits of the remote repository, keyed by full reference name. It is set only if the repository was queried
   * successfully.
   */
  readonly remote?: ReadonlyMap<string, string>;
  /** The reason why the branches and tags of the remote repository could not be listed before a change. */
  readonly remoteFailure?: string;
  /** The default branch of the remote repository. It is only read during a refresh, and if `ref` is not set. */
  readonly defaultBranch?: string | undefined;
  /** The work that keeps a checkout on the host, apart from modified files. It is only read for the plan of a removal. */
  readonly localWork?: { readonly untracked: readonly string[]; readonly hasHistory: boolean };
}

export type GitQueryKey = readonly [path: string, owner: string, ...editedNames: string[]];

export interface GitCheckoutStatus {
  readonly url: string;
  readonly commit: string;
  readonly branch: string | null;
  /** The owner of the checkout directory. It is undefined unless the step sets `owner`. */
  readonly owner?: string | undefined;
  /** The modified tracked files, including those that later steps have edited. */
  readonly editedFiles: readonly string[];
  /** The hash of the differences from the commit, for each tracked name that a later step edits. */
  readonly hashes: ReadonlyMap<string, string>;
  readonly statuses?: EditStatuses;
  /** Set if a checkout was interrupted. The next one then overwrites the modified files. See `switch-tree.sh`. */
  readonly isInterrupted?: true;
  /** The submodules that are missing, modified, or at a different commit. */
  readonly staleSubmodules: readonly string[];
}

/** Shell functions that verify that other users cannot modify a checkout or a local repository. */
export const gitTrustChecks: Script = lines([pathRuleFunctions, raw(trustLibrary)]);

/**
 * Returns shell code that stops git from prompting, taking optional locks, or using a repository in a parent directory.
 *
 * @param key the path of the private SSH key on the host. Its check needs {@link gitTrustChecks}.
 */
export function gitEnvironment(key?: string): Script {
  const ssh = `ssh -o BatchMode=yes -o IdentitiesOnly=yes -i ${quote(key ?? "")}`;
  return script`unset GIT_DIR GIT_WORK_TREE LANGUAGE XDG_CONFIG_HOME
export LC_ALL=C GIT_TERMINAL_PROMPT=0 GIT_OPTIONAL_LOCKS=0 GIT_CEILING_DIRECTORIES="\${PWD%/*}" SSH_ASKPASS_REQUIRE=force SSH_ASKPASS=false
${
  key === undefined
    ? raw("")
    : script`c3x_require_private owned ${key} || exit
export GIT_SSH_COMMAND=${ssh}`
}`;
}

/**
 * Returns a script that lets git fetch from a root-owned local repository, by storing an `--upload-pack` option in
 * `c3x_upload`. Some versions of git, including Debian 12's, refuse to read a repository that another user owns, even
 * if that user is root. Run `c3x_require_trusted_url` first, or a symbolic link could expose any of root's
 * repositories.
 */
export function allowRootOwnedRepository(url: string): Script {
  const path = /^(?:file:\/\/)?(\/.*)/.exec(url)?.[1];
  return path === undefined
    ? raw("c3x_upload=")
    : script`c3x_upload=
[ "$(stat -Lc %u -- ${path} ${`${path}/.git`} 2>/dev/null | uniq)" != 0 ] || c3x_upload='--upload-pack=git -c "safe.directory=*" upload-pack'`;
}

const statusScript = script`${gitEnvironment()}
${gitTrustChecks}
${raw(statusLibrary)}
# c3x_find_owner lets the step's owner read a checkout of root or the login.
[ -O . ] || export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=safe.directory GIT_CONFIG_VALUE_0='*'
c3x_require_trusted_checkout . || exit
c3x_local_changes --branch --untracked-files=no || exit
printf '# url %s\n' "$(git config remote.origin.url)"
[ ! -e .git/conn3x-switching ] || echo '# interrupted'
[ ! -f .gitmodules ] || git submodule status --recursive`;

/** Returns the end of the status script, which reads the names that later steps edit. */
const finishStatus = (names: readonly string[]): Script =>
  lines([
    ...(names.length === 0 ? [] : [raw(hashEditsLibrary), script`c3x_hash_edits ${names}`]),
    raw("echo '# end'"),
  ]);

/**
 * Defines the shell function `c3x_checkout`, which reads the status of one checkout. It uses a timeout, because the
 * checkout's owner can configure git to run arbitrary programs, which could hang the query.
 */
const functions = script`${reportLocation}
${asOwnerFunctions}
${reportOwner}
${reportSlowRead}
c3x_refuse() { c3x_section unreadable "$1"; c3x_section cause "$c3x_cause"; exit; }
! c3x_has timeout || c3x_limit='timeout -s KILL 25'
c3x_git_status=${statusScript.text}
c3x_checkout() (
  c3x_programs git
  c3x_cd "$1"
  case $? in
    1) c3x_refuse "$c3x_reason" ;;
    2) [ ! -e "$1" ] || c3x_section occupied; c3x_report_location "$1"; exit ;;
  esac
  if ! [ -e .git ]; then [ -z "$(ls -A)" ] || c3x_section occupied; exit; fi
  c3x_has git || c3x_refuse 'cannot be read because git is not installed'
  c3x_section real "$PWD"
  c3x_find_owner "$2"
  c3x_report_owner . "$2"
  c3x_git_status="$c3x_git_status; $3"
  if [ -z "$c3x_user" ]; then c3x_section status "$(c3x_as_user "$c3x_git_status" 2>&1)"
  else c3x_section status "$(c3x_as_user "$c3x_git_status" 2>&1 | $c3x_limit head -c 4000000)"; fi
)`;

export const gitFacts: FactQuery<GitFacts, GitQueryKey, Planned<GitSettings>> = {
  subject: (settings) => [
    removeExtraSlashes(settings.path),
    definiteValue(settings.owner) ?? "",
    ...listEditedNames(settings),
  ],
  buildScript: (subjects) =>
    buildRecordsScript(
      subjects.map(
        ([path, owner, ...names]) => script`c3x_checkout ${path} ${owner} ${finishStatus(names).text}`,
      ),
      functions,
    ),
  parse: (stdout, subjects) => parseRecords(stdout, subjects.length).map(parseGitFacts),
  // Keep the query output out of error messages, because a manually configured remote URL may contain a password.
  hidesResponse: true,
};

function parseGitFacts(record: Sections): ReadResult<GitFacts> {
  const why = record.get("unreadable");
  if (why !== undefined) return unreadable(why, parseFailureCause(record.get("cause")));
  const { text, cause } = takeCauseLines(record.get("status") ?? "");
  const printed = splitNonEmptyLines(text);
  if (record.has("status") && printed.at(-1) !== "# end")
    return unreadable(`cannot be read by git: ${printed[0] ?? "the command printed no output"}`, cause);
  const checkout = parseCheckout(printed);
  return (
    parseUnsafeLocation(record) ?? {
      state: "present",
      facts: {
        hasGit: record.hasProgram("git"),
        realPath: record.get("real"),
        isOccupied: record.has("occupied"),
        ...(checkout && {
          checkout: { ...checkout, owner: record.get("owner") },
        }),
      },
    }
  );
}

function parseCheckout(printed: readonly string[]): GitCheckoutStatus | undefined {
  const all = (pattern: RegExp) => printed.flatMap((line) => pattern.exec(line)?.[1] ?? []);
  const [commit] = all(/^# branch\.oid (.*)/);
  if (!isCommit(commit)) return undefined;
  return {
    commit,
    url: (all(/^# url (.*)/)[0] ?? "").replace(/(?<=:\/\/)[^/@]*:[^/]*@|(?<=^https?:\/\/)[^/]*@/i, "***@"),
    branch: all(/^# branch\.head (?!\(detached\))(.*)/)[0] ?? null,
    editedFiles: all(/^(?:1 .. N(?:\S+ ){6}|u (?:\S+ ){9})(.*)/),
    hashes: new Map(all(/^# edit (.*)/).map((text) => [text.replace(/^\S* ?/, ""), text.split(" ", 1)[0]!])),
    ...(printed.includes("# interrupted") && { isInterrupted: true }),
    staleSubmodules: [...new Set(all(/^(?:1 .. S(?:\S+ ){6}|-[0-9a-f]+ )(.*)/))],
  };
}
