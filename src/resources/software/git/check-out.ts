/**
 * @module The script that brings a checkout to a commit. A first clone is the same as an update, after `git init`: resolve the
 * reference, fetch it, verify it, and only then touch the working tree.
 */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import type { Desired } from "../../framework/typed-settings.ts";
import { gitEnvironment, trustRootsRepository } from "./facts.ts";
import { type GitSettings, isCommit, isPgpKey } from "./schema.ts";
import { prepareSwitch, updateSubmodules } from "./switch-tree.ts";
import { gitTrustChecks } from "./trust.ts";

/** Runs inside the directory, as its owner. */
export function checkOut(desired: Desired<GitSettings>): Script {
  const keys = desired.signed_by ?? [];
  const policy = desired.local_changes ?? "refuse";
  return lines([
    gitEnvironment(desired.ssh_key_file ?? undefined),
    gitTrustChecks,
    script`c3x_require_trusted_checkout . && c3x_require_trusted_url ${desired.url} || exit`,
    trustRootsRepository(desired.url),
    script`url=${desired.url} ref=${desired.ref ?? "HEAD"} commit=${desired.commit ?? ""} branch=${desired.branch ?? ""}
depth=${desired.depth ?? ""} discard=${policy === "discard" ? "--force" : ""}`,
    begin,
    ...(policy === "refuse" ? [refuseEdits] : []),
    isCommit(desired.ref) ? raw('commit=$ref branch="" source=') : resolve,
    ...(policy === "discard" ? [] : [findLocalCommits]),
    fetch,
    ...(keys.length === 0 ? [] : [verify(keys)]),
    prepareSwitch,
    switchTree,
    ...(desired.submodules ? [updateSubmodules] : []),
  ]);
}

/** Until the tree is switched, a failure takes back the new repository, or the new URL. */
const begin = script`keys="" local_commits="" old_url="" created="" interrupted="" force=$discard
c3x_undo() {
  [ -z "$keys" ] || rm -rf -- "$keys"
  if [ -n "$created" ]; then rm -rf .git; elif [ -n "$old_url" ]; then git config remote.origin.url "$old_url"; fi
}
trap c3x_undo EXIT
trap 'exit 1' HUP INT TERM PIPE
if ! [ -e .git ]; then created=y; git -c init.defaultBranch=main init -q && c3x_require_trusted_checkout . || exit; fi
if old_url=$(git config remote.origin.url); then git config remote.origin.url "$url"; else git remote add origin "$url"; fi || exit
[ "$old_url" != "$url" ] || old_url=
if [ -e .git/conn3x-switching ]; then force=--force; read -r interrupted <.git/conn3x-switching; rm -f .git/index.lock; fi`;

const refuseEdits = script`if [ -z "$force" ]; then
  edits=$(git status --porcelain --untracked-files=no --ignore-submodules=all) || exit
  [ -z "$edits" ] || c3x_fail "$edits" 'These files were edited on the host. Set local_changes to "discard" or "keep".'
fi`;

/** Sets `source`, the reference's full name. A branch wins over a tag, as in git-clone(1). */
const resolve = script`if [ -n "$branch" ]; then source=refs/heads/$branch
else
  listed=$(git ls-remote \${c3x_upload:+"$c3x_upload"} --symref origin "$ref") || exit
  source=$(printf '%s\n' "$listed" | ref=$ref awk '
BEGIN { ref = ENVIRON["ref"] }
$1 == "ref:" { if ($3 == ref) { print $2; exit }; next }
$2 == ref || $2 == "refs/heads/" ref || $2 == "refs/tags/" ref { print $2; exit }')
  [ -n "$source" ] || c3x_fail "the repository has no branch or tag $ref; a commit must be given with all of its digits"
  case $source in refs/heads/*) branch=\${source#refs/heads/} ;; esac
fi`;

/** Commits that no other reference keeps. Looked for before the fetch, after which those of a rewritten branch look the same. */
const findLocalCommits = script`local_commits=$(git rev-list --ignore-missing HEAD \${branch:+"refs/heads/$branch"} --not --remotes --tags --glob='refs/conn3x/*' --exclude="$branch" --branches --) || exit`;

/** The planned commit may no longer be the tip. Not every server hands out a commit by name: then all history is fetched. */
const fetch = script`c3x_fetch() { git fetch -q --no-recurse-submodules \${c3x_upload:+"$c3x_upload"} "$@"; }
c3x_has_commit() { git cat-file -e "$commit^{commit}" 2>/dev/null; }
c3x_unshallow() { [ "$(git rev-parse --is-shallow-repository)" != true ] || echo --unshallow; }
if [ -n "$depth" ]; then history=--depth=$depth; else history=$(c3x_unshallow); fi
case $source in
  refs/heads/*) fetched=refs/remotes/origin/$branch ;;
  refs/tags/*) fetched=$source ;;
  *) fetched=refs/conn3x/fetched ;;
esac
if [ -n "$source" ]; then
  if [ -n "$branch" ] && git show-ref -q --verify "refs/heads/$branch" && [ -z "$local_commits" ]; then
    git update-ref refs/conn3x/replaced "refs/heads/$branch" || exit
  fi
  # shellcheck disable=SC2086 # The variable holds options, or is empty.
  c3x_fetch $history origin "+$source:$fetched" || exit
  if [ "$fetched" = "$source" ]; then git update-ref "refs/conn3x/tags/$(git rev-parse "$fetched")" "$fetched" || exit; fi
  [ -n "$commit" ] || commit=$(git rev-parse --verify "$fetched^{commit}") || exit
fi
# shellcheck disable=SC2046 # The function prints an option, or nothing.
c3x_has_commit || c3x_fetch \${depth:+"--depth=$depth"} origin "$commit" 2>/dev/null || c3x_fetch $(c3x_unshallow) --tags origin || exit
c3x_has_commit || c3x_fail "the repository has no commit $commit"
for one in $local_commits; do
  git merge-base --is-ancestor "$one" "$commit" ||
    c3x_fail "$(git log -1 --oneline "$one")" 'This commit was made on the host and would be lost. Push it, or set local_changes = "discard".'
done`;

/** With a key ring and a list of signers that hold nothing else: git-verify-commit(1), ssh-keygen(1) "ALLOWED SIGNERS". */
function verify(keys: readonly string[]): Script {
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
  c3x_fail "$messages" "$commit is not signed by a key of signed_by, and was not checked out"`;
}

/**
 * Where there are no edits to keep, a marker with the commit records that any difference after a kill or a full disk may be
 * overwritten. It stays only if tracked files were touched: a checkout that git refuses touches none. By default git would overwrite
 * an ignored file, such as a `.env`, that the new commit tracks.
 */
const switchTree = script`c3x_prepare_switch "$commit" "$force" "$interrupted"
created="" old_url="" previous=$(git rev-parse -q --verify HEAD)
if [ -d .git ] && { [ -n "$overwrite" ] || c3x_is_clean; }; then echo "$commit" >.git/conn3x-switching; fi
if [ -n "$branch" ]; then set -- -B "$branch"; else set -- --detach; fi
# shellcheck disable=SC2086 # The variable holds options, or is empty.
git checkout -q --no-overwrite-ignore --no-recurse-submodules $overwrite "$@" "$commit" -- ||
  { ! c3x_is_clean || rm -f .git/conn3x-switching; exit 1; }
[ ! -d .git ] || rm -f .git/conn3x-switching
[ -n "$local_commits" ] || git update-ref refs/conn3x/applied "$commit" || exit
[ -z "$branch" ] || { git config "branch.$branch.remote" origin && git config "branch.$branch.merge" "$source"; } || exit`;
