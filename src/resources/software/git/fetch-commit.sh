# Fetches $source, and verifies that the planned $commit exists and includes any local commits ($local_commits). If the
# commit is still missing after that fetch, it is fetched by its hash. If the server does not allow that, the full
# history is fetched. Needs programs.sh and $remote.

# c3x_fetch ARGUMENT...
# Runs git fetch quietly and without submodules.
c3x_fetch() { git fetch -q --no-recurse-submodules ${c3x_upload:+"$c3x_upload"} "$@"; }

# c3x_has_commit
# Succeeds if $commit exists in the local repository.
c3x_has_commit() { git cat-file -e "$commit^{commit}" 2>/dev/null; }

# c3x_unshallow
# Prints --unshallow if the repository is shallow.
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
  # shellcheck disable=SC2086 # The variable is unquoted so that an empty value does not become an argument.
  c3x_fetch $history "$remote" "+$source:$fetched" || exit
  if [ "$fetched" = "$source" ]; then git update-ref "refs/conn3x/tags/$(git rev-parse "$fetched")" "$fetched" || exit; fi
  [ -n "$commit" ] || commit=$(git rev-parse --verify "$fetched^{commit}") || exit
fi
# shellcheck disable=SC2046 # The substitution is unquoted so that empty output does not become an argument.
c3x_has_commit || c3x_fetch ${depth:+"--depth=$depth"} "$remote" "$commit" 2>/dev/null || c3x_fetch $(c3x_unshallow) --tags origin || exit
c3x_has_commit || c3x_fail "the repository does not contain commit $commit"
for one in $local_commits; do
  git merge-base --is-ancestor "$one" "$commit" ||
    c3x_fail "$(git log -1 --oneline "$one")" 'This commit was made on the host and would be lost. Push it, or set local_changes = "discard".'
done
