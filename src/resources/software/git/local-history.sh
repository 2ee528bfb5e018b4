# Detects history that exists only in a local Git repository.

# c3x_has_no_local_history GIT_DIR
# Succeeds if the repository has no unpushed commits, stashes or linked worktrees. A tag does not prove that a commit
# was pushed, because it may be local. Only the tags that Conn3x fetched, which are recorded in refs/conn3x/tags,
# count.
c3x_has_no_local_history() {
  [ -z "$(ls -A "$1/worktrees" 2>/dev/null)" ] &&
    own=$(git --git-dir="$1" --work-tree=. rev-list -1 --exclude='refs/conn3x/*' --all --not --remotes --exclude=refs/conn3x/replaced --glob='refs/conn3x/*') &&
    [ -z "$own" ]
}
