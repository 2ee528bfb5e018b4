/** @module Lists the references of a checkout's remote repository, and compares them with the checkout. See git-ls-remote(1). */

import {
  type Diagnostic,
  definiteValue,
  dependingOn,
  enterDirectory,
  excerpt,
  type FollowUpHooks,
  hasUnknown,
  isPlanRead,
  lines,
  type Planned,
  type Problems,
  type ReadRequest,
  ResponseError,
  raw,
  type Script,
  script,
  warningAt,
} from "../../framework/index.ts";
import { asOwnerFunctions, describeOwnerMismatch } from "../shared/run-as-owner.ts";
import { allowRootOwnedRepository, type GitFacts, gitEnvironment, gitTrustChecks } from "./facts.ts";
import { exportHttpLogin, type HttpLoginSettings } from "./http-login.ts";
import { type GitSettings, isCommit } from "./schema.ts";

/** The timeout for listing the references of a remote repository, in seconds. */
const listTimeout = 60;

const failureMarker = "failed";

/** Limits an optional listing to a few seconds. */
const shortLimit = raw("! command -v timeout >/dev/null || c3x_limit='timeout -s KILL 10'; ");

/** Wraps the script that lists one branch, so that it fails if the branch was renamed or deleted in the repository. */
const requireBranch = (branch: string, list: Script): Script => script`listed=$(
${list}
) || exit
case $listed in *${`\trefs/heads/${branch}`}*) ;; *) printf '%s\n' ${`the branch "${branch}" no longer exists there, so the checkout receives no updates. Set ref to an existing branch, or set update = false`} >&2; exit 1 ;; esac
printf '%s\n' "$listed"`;

/** Checks whether the checkout may belong to a user other than the step's owner. */
const isForeign = ({ owner }: Pick<Planned<GitSettings>, "owner">, { checkout }: GitFacts): boolean =>
  hasUnknown([owner]) || describeOwnerMismatch(definiteValue(owner) ?? null, checkout?.owner).length > 0;

/** The owner of a parent directory may have replaced the checkout with her own since {@link isForeign} accepted it. */
const chooseOwner = (owner: string): Script => script`c3x_find_owner ${owner}
${owner === "" ? raw("") : script`[ "$(id -u -- ${owner})" = "$c3x_owner" ] || c3x_refuse 'changed while it was being checked'`}`;

/**
 * Returns a script that runs a query as the owner of the checkout, inside the checkout if it exists. It first verifies
 * that no other user can modify the checkout or a repository on the host. It ignores a checkout of the wrong user, who
 * could otherwise read the password or choose the result.
 *
 * @param limit a script that sets `c3x_limit`
 */
export function queryAsOwner(
  settings: Pick<Planned<GitSettings>, "path" | "owner" | "ssh_key_file"> & HttpLoginSettings,
  facts: GitFacts,
  url: string,
  query: Script,
  limit = raw(""),
): Script {
  const owner = definiteValue(settings.owner) ?? "";
  const checkout = isForeign(settings, facts) ? undefined : facts.checkout;
  const requireTrust = script`${checkout === undefined ? raw("") : raw("c3x_require_trusted_checkout . || exit")}
c3x_require_trusted_url ${url} || exit`;
  return lines([
    checkout === undefined
      ? script`${asOwnerFunctions}
cd / && c3x_user=${owner}
[ "$(id -u)" = 0 ] || c3x_user=
${owner === "" ? raw("") : skipMissingOwner}`
      : lines([enterDirectory(settings.path, true), asOwnerFunctions, chooseOwner(owner)]),
    script`${limit}c3x_as_user ${lines([gitTrustChecks, gitEnvironment(definiteValue(settings.ssh_key_file)), exportHttpLogin(settings, url), requireTrust, query]).text}`,
  ]);
}

/** An earlier step may create the owner. If none does, the step's requirements report that. */
const skipMissingOwner = raw(`[ -z "$c3x_user" ] || id -u -- "$c3x_user" >/dev/null 2>&1 || exit 0`);

/**
 * Lists the branches and tags of the remote repository. A refresh reads only the tracked branch or tag, whereas a plan reads
 * all of them to validate `ref`. So does an apply if an existing checkout may already be at `ref`. A failure is then
 * only recorded, because an earlier step may set up access, and the checkout script reports it otherwise.
 */
export const remoteReferences: FollowUpHooks<GitSettings, GitFacts> = {
  buildProbe({ facts, settings, purpose }) {
    const { hasGit, checkout } = facts;
    const url = definiteValue(settings.url);
    const ref = definiteValue(settings.ref);
    const branch = definiteValue(settings.branch);
    if (!hasGit || url === undefined) return undefined;
    const list = (names: readonly string[], limit?: Script) => {
      const query = script`git ls-remote --symref \${c3x_upload:+"$c3x_upload"} -- ${url} ${names}`;
      return queryAsOwner(settings, facts, url, lines([allowRootOwnedRepository(url), query]), limit);
    };
    if (purpose === "refresh" && checkout !== undefined && branch !== undefined && settings.update !== false)
      return {
        type: "slow",
        script: requireBranch(branch, list([`refs/heads/${branch}`, ...(ref === undefined ? ["HEAD"] : [])])),
        timeout: listTimeout,
      };
    // A checkout of a tag must not depend on the network, so failures are ignored.
    if (
      purpose === "refresh" &&
      checkout?.branch === null &&
      branch === undefined &&
      ref !== undefined &&
      !isCommit(ref) &&
      settings.update !== false
    )
      return {
        type: "slow",
        script: script`(${list([ref, `${ref}^{}`], shortLimit)}) 2>/dev/null || :`,
        timeout: listTimeout,
      };
    const mayBeCurrent = checkout?.url === url && purpose !== "refresh" && purpose !== "verify";
    if ((mayBeCurrent || isPlanRead(purpose)) && !isCommit(settings.commit))
      return {
        type: "slow",
        script: script`(${list(["refs/heads/*", "refs/tags/*", ref ?? "HEAD"])}) || echo ${failureMarker}`,
        timeout: listTimeout,
      };
    return undefined;
  },
  parse({ response: { status: exit, stdout, stderr }, facts }) {
    const reason = stderr.toString("utf8").trim().split("\n", 1)[0]!;
    if (exit !== 0) throw new ResponseError(`cannot be compared with the remote repository: ${reason}`);
    const text = stdout.toString("utf8");
    if (text.trim() === failureMarker) return { ...facts, remoteFailure: reason };
    // The commit of an annotated tag follows the tag object, and replaces it.
    const rows = [...text.matchAll(/^([0-9a-f]{40,64})\t([^\s^]+)(?:\^\{\})?$/gm)];
    const defaultBranch = /^ref: refs\/heads\/(\S+)\tHEAD$/m.exec(text)?.[1];
    return rows.length === 0
      ? facts
      : { ...facts, defaultBranch, remote: new Map(rows.map(([, commit, name]) => [name!, commit!])) };
  },
};

/**
 * Reports a repository that the plan could not read. The diagnostic is a warning while an earlier change may set up access,
 * or while other hosts can proceed. Otherwise the core turns it into an error.
 */
export function warnOfUnreadableRemote({ remoteFailure }: GitFacts): readonly Diagnostic[] {
  if (remoteFailure === undefined) return [];
  const detail = `The host could not read the repository: ${remoteFailure}\nThe step will fail unless an earlier step resolves this. Check url and the login, and that the host can reach the server.`;
  return [
    dependingOn([[]], warningAt("url", "git-remote-unreadable", "Failed to read the Git repository", detail)),
  ];
}

/** Warns if `ref` now selects other code than the checkout, which follows only the commits of its branch. */
export function warnOfMovedRef({
  settings: { ref, branch, commit },
  facts: { remote, defaultBranch },
}: ReadRequest<GitSettings, GitFacts>): Problems {
  const warn = (detail: string) => [warningAt("ref", "git-ref-moved", "Git reference has moved", detail)];
  if (branch !== null)
    return defaultBranch === undefined || defaultBranch === branch
      ? []
      : warn(
          `The default branch of the repository is now "${excerpt(defaultBranch)}", but the checkout follows "${excerpt(branch)}". Set ref to the branch that you want to deploy.`,
        );
  const latest = remote?.get(`refs/tags/${ref}`) ?? remote?.get(ref ?? "HEAD");
  return latest === undefined || latest === commit
    ? []
    : warn(
        `The reference now points to commit ${latest}, but the checkout stays at ${commit}. Set ref to the commit that you want to deploy, or set update = false.`,
      );
}
