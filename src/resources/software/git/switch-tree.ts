/**
 * @module Moves the working trees of a checkout and its submodules to other commits without losing untracked files.
 */
import { type Script, script } from "../../../host/shell/script.ts";
import { namesToLines } from "../../framework/paths/trusted-tree.ts";

/**
 * awk over lists that each follow a line `/NAME`: the target's tree, the files of an interrupted checkout, the index, and the
 * untracked files. Prints the untracked paths that the target needs. A submodule that the target drops counts as untracked.
 * The list `/unused` has the submodules that are not checked out and contain files. Git does not list those files, and deletes them if
 * the target has a file in place of the submodule or a directory above it.
 */
const collisions = String.raw`function check(path, isRepository,  above) {
  if (path in interrupted) return
  if (path in file || path in directory || (path in submodule && !isRepository)) { print path; return }
  for (above = path; sub(/\/[^\/]*$/, "", above);) if (above in file) { print path; return }
}
function exists(path,  line, result) { result = (getline line <("./" path)); close("./" path); return result >= 0 }
/^\// { list = $0; next }
list == "/interrupted" { interrupted[$0] = 1; next }
list == "/unused" { if (!($0 in submodule)) check($0, 1); next }
list == "/untracked" { path = $0; isRepository = sub(/\/$/, "", path); check(path, isRepository); next }
{ path = substr($0, index($0, "\t") + 1) }
list == "/index" {
  if ($1 == 160000 && !(path in submodule) && (exists(path "/.git/HEAD") || exists(path "/.git"))) check(path, 1)
  next
}
{
  if ($1 == 160000) submodule[path] = 1; else file[path] = 1
  while (sub(/\/[^\/]*$/, "", path)) directory[path] = 1
}
END { exit list != "/end" }`;

/** awk over a list of files: prints each parent directory once. It fails without the last line `/end`, which proves that git succeeded. */
const parentDirectories = String.raw`$0 == "/end" { complete = 1; next }
sub(/\/[^\/]*$/, "") && !seen[$0]++
END { exit !complete }`;

/**
 * After `gitTrustChecks`. `c3x_prepare_switch COMMIT FORCE [INTERRUPTED]` ends the script unless `git checkout
 * --no-overwrite-ignore $overwrite COMMIT` is safe in the working directory.
 *
 * - It sets `overwrite` to FORCE only if there are edits to discard. `--force` also replaces untracked and ignored files, so those
 *   are checked here. The files of the commit INTERRUPTED are exempt: a checkout that was killed has left them.
 * - Each directory that git will write to must be trusted, or its owner could redirect the write with a symbolic link.
 * - Git deletes a directory recursively if the commit has a file in its place, so everything in that directory must be trusted.
 */
export const prepareSwitch: Script = script`c3x_is_clean() { [ -z "$(git status --porcelain --untracked-files=no --ignore-submodules=all)" ]; }
c3x_require_trusted_replaced() (
  set -f
  IFS='
'
  for path in $2; do
    # shellcheck disable=SC2015 # The loop goes on with this item only if all conditions hold.
    [ -d "./$path" ] && ! [ -L "./$path" ] && [ "$(git cat-file -t "$1:$path" 2>/dev/null)" = blob ] || continue
    c3x_require_trusted_tree "./$path" || exit
  done
)
c3x_unused_submodules() {
  git ls-files -z --stage | ${namesToLines} | sed -n 's/^160000 [0-9a-f]* [0-3].//p' | while IFS= read -r path; do
    [ -e "./$path/.git" ] || [ -z "$(ls -A "./$path/" 2>/dev/null)" ] || printf '%s\0' "$path"
  done
}
c3x_prepare_switch() {
  overwrite=$2
  if [ -n "$2" ] && [ -z "\${3-}" ] && c3x_is_clean && ! git ls-files -v | grep -q '^[^H]'; then overwrite=; fi
  changed=$({
    if [ -z "$overwrite" ] && git rev-parse -q --verify HEAD >/dev/null; then git diff-tree -r -z --name-only HEAD "$1" --
    else git ls-files -z && git ls-tree -rz --name-only "$1"; fi && printf '/end\0'
  } | ${namesToLines}) && written=$(printf '%s\n' "$changed" | awk ${parentDirectories}) || exit
  # shellcheck disable=SC2015 # A failure of any of the conditions is an error.
  printf '%s\n' "$written" | c3x_require_trusted_list c3x_require_trusted && c3x_require_trusted_replaced "$1" "$changed" ||
    c3x_fail 'Git has to write there to update tracked files or to discard edits. If that user must keep write access, stop tracking files in that directory and give it to the owner of the checkout for one apply.'
  blocking=$({
    printf '/target\0' && git ls-tree -rz "$1" &&
      printf '/interrupted\0' && { [ -z "\${3-}" ] || git ls-tree -rz --name-only "$3"; } &&
      printf '/index\0' && git ls-files -z --stage &&
      printf '/unused\0' && c3x_unused_submodules &&
      printf '/untracked\0' && { [ -z "$overwrite" ] || git ls-files -z --others; } && printf '/end\0'
  } | ${namesToLines} | awk ${collisions}) || exit
  [ -z "$blocking" ] || c3x_fail "$blocking" "These untracked or ignored files in $PWD would be overwritten. Move or delete them, then apply again."
}`;

/**
 * After {@link prepareSwitch}, with `discard`, `depth` and `previous`, the commit that the checkout had before.
 *
 * `git submodule update` only clones here. In an existing submodule it would overwrite ignored files and abandon local commits, and
 * with `--recursive` it would use URLs and directories before they can be checked. `GIT_PROTOCOL_FROM_USER=0` applies the same
 * `protocol.allow` rules as that command does (git(1)).
 *
 * A submodule that was moved or deinitialised is not cloned again: git reuses its repository in `.git/modules`, with any local commits.
 */
export const updateSubmodules: Script = script`c3x_keep_commits() {
  # shellcheck disable=SC2086 # The variable holds a commit ID, or is empty.
  [ -z "$discard" ] &&
    lost=$(git --git-dir="$1" --work-tree=. log -1 --oneline --ignore-missing HEAD --not --remotes --tags --branches --glob='refs/conn3x/*' "$commit" $recorded --) && [ -n "$lost" ] &&
    c3x_fail "$lost" "This commit was made on the host in the submodule $2 and would be lost. Push it, or set local_changes = \"discard\"."
}
c3x_keep_commits_of_unused() {
  git config -f .gitmodules --name-only --get-regexp '^submodule\..*\.path$' | while IFS= read -r key; do
    [ "$(git config -f .gitmodules "$key")" = "$path" ] || continue
    key=\${key#submodule.}
    kept=$(git rev-parse --git-path "modules/\${key%.path}") || exit
    [ ! -d "$kept" ] || { c3x_require_trusted_repository "$kept" || exit; c3x_keep_commits "$kept" "$PWD/$path"; } || :
  done
}
c3x_switch_submodule() {
  [ "$current" = "$1" ] || c3x_keep_commits .git "$PWD"
  c3x_has_commit || { c3x_require_trusted_url origin && git fetch -q --no-recurse-submodules \${depth:+"--depth=$depth"} origin; } || exit
  c3x_has_commit || git fetch -q --no-recurse-submodules \${depth:+"--depth=$depth"} origin "$1" || exit
  c3x_prepare_switch "$1" "$discard"
  # shellcheck disable=SC2086 # The variable holds options, or is empty.
  [ "$current" = "$1" ] && [ -z "$overwrite" ] || git checkout -q --no-overwrite-ignore --no-recurse-submodules $overwrite --detach "$1" -- || exit
}
c3x_update_submodules() (
  [ -f .gitmodules ] || exit 0
  export GIT_PROTOCOL_FROM_USER=0
  c3x_require_trusted_checkout . && git submodule -q init && git submodule -q sync && submodules=$(c3x_submodules) || exit
  git config -z --get-regexp '^submodule\..*\.url$' | ${namesToLines} | cut -d "$(printf '\001')" -f 2- |
    while IFS= read -r url; do c3x_require_trusted_url "$url" || exit; done || exit
  [ -z "$submodules" ] || printf '%s\n' "$submodules" | while IFS= read -r line; do (
    commit=\${line%% *} path=\${line#* } current=
    recorded=$([ -z "$1" ] || git rev-parse -q --verify "$1:$path")
    if [ -e "./$path/.git" ]; then
      cd -P -- "./$path" && current=$(git rev-parse --verify HEAD) || exit
      c3x_switch_submodule "$commit"
    else
      [ -z "$(ls -A "./$path" 2>/dev/null)" ] ||
        c3x_fail "The untracked files in $PWD/$path would be overwritten by a submodule. Move or delete them, then apply again."
      c3x_keep_commits_of_unused || exit
      git submodule -q update --init --checkout \${depth:+--depth "$depth"} -- ":(literal)$path" && cd -P -- "./$path" || exit
    fi
    git update-ref refs/conn3x/applied "$commit" && c3x_update_submodules "$current"
  ) </dev/null || exit; done
)
c3x_update_submodules "$previous"`;
