# Checks out $commit, on $branch if that is set. Needs prepare-switch.sh.
#
# If there are no edits to keep, the commit is first written to a marker file. If the checkout is then killed or the
# disk fills up, the marker allows the next run to overwrite the partly updated files. The marker remains only if
# tracked files were changed, which is not the case when git refuses the checkout. --no-overwrite-ignore is needed
# because git would otherwise overwrite an ignored file, such as .env, that the new commit tracks.

c3x_prepare_switch "$commit" "$force" "$interrupted"
created="" old_url="" previous=$(git rev-parse -q --verify HEAD)
if [ -d .git ] && { [ -n "$overwrite" ] || c3x_is_clean; }; then echo "$commit" >.git/conn3x-switching; fi
if [ -n "$branch" ]; then set -- -B "$branch"; else set -- --detach; fi
# shellcheck disable=SC2086 # The variable holds options, or is empty.
git checkout -q --no-overwrite-ignore --no-recurse-submodules $overwrite "$@" "$commit" -- ||
  { ! c3x_is_clean || rm -f .git/conn3x-switching; exit 1; }
[ ! -d .git ] || rm -f .git/conn3x-switching
[ -n "$local_commits" ] || git update-ref refs/conn3x/applied "$commit" || exit
[ -z "$branch" ] || { git config "branch.$branch.remote" origin && git config "branch.$branch.merge" "$source"; } || exit
