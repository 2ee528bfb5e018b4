# Resolves $ref to a full ref name, such as refs/heads/main, and stores it in $source. For a branch, it also sets
# $branch. A branch takes precedence over a tag of the same name, as in git-clone(1). Needs programs.sh and $remote.

if [ -n "$branch" ]; then source=refs/heads/$branch
else
  listed=$(git ls-remote ${c3x_upload:+"$c3x_upload"} --symref "$remote" "$ref") || exit
  source=$(printf '%s\n' "$listed" | ref=$ref awk '
BEGIN { ref = ENVIRON["ref"] }
$1 == "ref:" { if ($3 == ref) { print $2; exit }; next }
$2 == ref || $2 == "refs/heads/" ref || $2 == "refs/tags/" ref { print $2; exit }')
  [ -n "$source" ] || c3x_fail "the repository has no branch or tag named $ref. To select a commit, use its full hash."
  case $source in refs/heads/*) branch=${source#refs/heads/} ;; esac
fi
