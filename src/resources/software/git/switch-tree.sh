# Checks out $commit, on $branch if that is set. Needs prepare-switch.sh, whose c3x_prepare_switch must have run.
#
# If there are no local edits to keep, a marker file records the commit first. After an interrupted checkout, the
# marker lets the next run overwrite the half-updated files. The marker is deleted if git fails without changing any
# tracked file.

created="" old_url="" previous=$(git rev-parse -q --verify HEAD)
if [ -d .git ] && { [ -n "$overwrite" ] || c3x_is_clean; }; then echo "$commit" >.git/conn3x-switching; fi
if [ -n "$branch" ]; then set -- -B "$branch"; else set -- --detach; fi
c3x_switch "$commit" "$@" || { ! c3x_is_clean || rm -f .git/conn3x-switching; exit 1; }
[ ! -d .git ] || rm -f .git/conn3x-switching
[ -n "$local_commits" ] || git update-ref refs/conn3x/applied "$commit" || exit
[ -z "$branch" ] || { git config "branch.$branch.remote" origin && git config "branch.$branch.merge" "$source"; } || exit
