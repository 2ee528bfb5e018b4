# Checks out $commit, on $branch if that is set. Needs prepare-switch.sh, whose c3x_prepare_switch must have run.
#
# If there are no local edits to keep, a marker file records the commit first. After an interrupted checkout, the
# marker lets the next run overwrite the half-updated files. The marker is deleted if git fails without changing any
# tracked file.
#
# --no-overwrite-ignore protects ignored files, such as .env, that the new commit starts to track.

created="" old_url="" previous=$(git rev-parse -q --verify HEAD)
if [ -d .git ] && { [ -n "$overwrite" ] || c3x_is_clean; }; then echo "$commit" >.git/conn3x-switching; fi
if [ -n "$branch" ]; then set -- -B "$branch"; else set -- --detach; fi
# shellcheck disable=SC2086 # The variable is unquoted so that an empty value does not become an argument.
git checkout -q --no-overwrite-ignore --no-recurse-submodules $overwrite "$@" "$commit" -- ||
  { ! c3x_is_clean || rm -f .git/conn3x-switching; exit 1; }
[ ! -d .git ] || rm -f .git/conn3x-switching
[ -n "$local_commits" ] || git update-ref refs/conn3x/applied "$commit" || exit
[ -z "$branch" ] || { git config "branch.$branch.remote" origin && git config "branch.$branch.merge" "$source"; } || exit
