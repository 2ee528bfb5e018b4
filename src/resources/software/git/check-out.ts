/**
 * @module Builds the script that checks out a commit. It resolves the reference, fetches and verifies the commit, and
 * only then changes the working tree. The first clone runs `git init` and then works like an update.
 */

import { type Desired, lines, raw, type Script, script } from "../../framework/index.ts";
import beginScript from "./begin-checkout.sh";
import { listRestorableFiles, restoreBeforeSwitch } from "./delivery.ts";
import { allowRootOwnedRepository, type GitCheckoutStatus, gitEnvironment, gitTrustChecks } from "./facts.ts";
import fetchCommitScript from "./fetch-commit.sh";
import { exportHttpLogin } from "./http-login.ts";
import prepareSwitchLibrary from "./prepare-switch.sh";
import resolveRefScript from "./resolve-ref.sh";
import { type GitSettings, isCommit, isPgpKey } from "./schema.ts";
import statusLibrary from "./status.sh";
import switchTreeScript from "./switch-tree.sh";
import updateSubmodulesScript from "./update-submodules.sh";

type CheckoutSettings = Pick<
  Desired<GitSettings>,
  | "url"
  | "ref"
  | "commit"
  | "branch"
  | "depth"
  | "submodules"
  | "local_changes"
  | "signed_by"
  | "ssh_key_file"
  | "login_user"
  | "login_password"
>;

/**
 * Returns the checkout script. It must run inside the checkout's directory, as the owner of that directory.
 *
 * @param prefetched a checkout with the same settings, from which the commit is fetched instead of from the server
 */
export function checkOut(
  desired: CheckoutSettings,
  current: GitCheckoutStatus | undefined,
  prefetched?: string,
): Script {
  const keys = desired.signed_by ?? [];
  const policy = desired.local_changes ?? "refuse";
  return lines([
    gitTrustChecks,
    raw(statusLibrary),
    gitEnvironment(desired.ssh_key_file ?? undefined),
    exportHttpLogin(desired, desired.url),
    script`c3x_require_trusted_checkout . && c3x_require_trusted_url ${desired.url} || exit`,
    allowRootOwnedRepository(desired.url),
    script`url=${desired.url} ref=${desired.ref ?? "HEAD"} commit=${desired.commit ?? ""} branch=${desired.branch ?? ""}
depth=${desired.depth ?? ""} discard=${policy === "discard" ? "--force" : ""}`,
    raw(beginScript),
    raw("remote=origin"),
    ...(prefetched === undefined ? [] : [usePrefetched(prefetched, desired.ref)]),
    ...(policy === "refuse" ? [refuseEdits(current ? listRestorableFiles(current) : [])] : []),
    isCommit(desired.ref) ? raw('commit=$ref branch="" source=') : raw(resolveRefScript),
    ...(policy === "discard" ? [] : [findLocalCommits]),
    raw(fetchCommitScript),
    ...(keys.length === 0 ? [] : [verifySignature(keys)]),
    raw(prepareSwitchLibrary),
    raw('c3x_prepare_switch "$commit" "$force" "$interrupted"'),
    restoreBeforeSwitch(current),
    raw(switchTreeScript),
    ...(desired.submodules ? [raw(updateSubmodulesScript)] : []),
  ]);
}

/** Git refuses the checkout of another user, and a checkout does not offer references such as `refs/pull/1/head`. */
const usePrefetched = (path: string, ref: string | null): Script =>
  script`if git ls-remote --exit-code ${path} ${ref === null || isCommit(ref) ? "HEAD" : ref} >/dev/null 2>&1; then remote=${path}; fi`;

/** Returns a script that fails if any tracked file other than the exempt ones is modified. */
const refuseEdits = (exempt: readonly string[]): Script => script`if [ -z "$force" ]; then
  edits=$(c3x_local_changes --untracked-files=no --ignore-submodules=all -- . ${exempt.map((file) => `:(exclude,literal)${file}`)}) || exit
  [ -z "$edits" ] || c3x_fail "$(printf '%s\n' "$edits" | sed -E 's/^. [.]?([A-Z]+).* [0-9a-f]{40,} /\1 /')" 'These files were edited on the host. Set local_changes to "discard" or "keep".'
fi`;

/**
 * A script that finds unpushed commits that the checkout could lose. It must run before the fetch, because afterwards
 * the old commits of a force-pushed branch would also look unpushed.
 */
const findLocalCommits = script`local_commits=$(git rev-list --ignore-missing HEAD \${branch:+"refs/heads/$branch"} --not --remotes --tags --glob='refs/conn3x/*' --exclude="$branch" --branches --) || exit`;

/**
 * Returns a script that verifies the signature of the tag or commit. It uses a temporary key ring and allowed signers
 * file that contain only the given keys. See git-verify-commit(1) and "ALLOWED SIGNERS" in ssh-keygen(1).
 */
function verifySignature(keys: readonly string[]): Script {
  const signers = keys.filter((key) => !isPgpKey(key)).map((key) => `* ${key.trim()}\n`);
  const pgp = keys.filter(isPgpKey);
  return script`keys=$(mktemp -d) && printf %s ${signers.join("")} >"$keys/signers" && echo no-autostart >"$keys/gpg.conf" || exit
${pgp.length === 0 ? raw("") : script`c3x_need gpg; printf '%s\n' ${pgp} | gpg --homedir "$keys" --batch -q --import || exit`}
c3x_verify() { GNUPGHOME=$keys git -c gpg.ssh.allowedSignersFile="$keys/signers" "$@" 2>&1; }
c3x_is_signed_tag() {
  [ "$fetched" = "$source" ] && [ "$(git rev-parse "$fetched^{commit}")" = "$commit" ] &&
    [ "refs/tags/$(git for-each-ref --format='%(tag)' "$fetched")" = "$source" ] && c3x_verify verify-tag "$fetched" >/dev/null
}
c3x_is_signed_tag || messages=$(c3x_verify verify-commit "$commit") ||
  c3x_fail "$messages" "$commit was not checked out, because it is not signed by any key in signed_by"`;
}
