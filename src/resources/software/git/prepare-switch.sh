# Checks that a working tree can move to another commit without losing untracked files. Needs trust.sh and programs.sh.

# c3x_is_clean
# Succeeds if there are no uncommitted changes to tracked files. Submodules are ignored.
c3x_is_clean() { [ -z "$(git status --porcelain --untracked-files=no --ignore-submodules=all)" ]; }

# c3x_require_trusted_replaced COMMIT PATHS
# Checks the directories in PATHS (one per line) that COMMIT replaces with a file. Git deletes these recursively, so no
# other user may have write access anywhere inside them.
c3x_require_trusted_replaced() (
  set -f
  IFS='
'
  for path in $2; do
    # shellcheck disable=SC2015 # The path is skipped unless all conditions hold.
    [ -d "./$path" ] && ! [ -L "./$path" ] && [ "$(git cat-file -t "$1:$path" 2>/dev/null)" = blob ] || continue
    c3x_require_trusted_tree "./$path" || exit
  done
)

# c3x_unused_submodules
# Prints the NUL-terminated path of each uninitialised submodule whose directory is not empty.
c3x_unused_submodules() {
  git ls-files -z --stage | tr '\n\000' '\001\n' | sed -n 's/^160000 [0-9a-f]* [0-3].//p' | while IFS= read -r path; do
    [ -e "./$path/.git" ] || [ -z "$(ls -A "./$path/" 2>/dev/null)" ] || printf '%s\0' "$path"
  done
}

# c3x_prepare_switch COMMIT FORCE [INTERRUPTED]
# Exits with an error unless "git checkout --no-overwrite-ignore $overwrite COMMIT" is safe in the working directory.
#
# It sets $overwrite to FORCE only if there are edits to discard. --force would also overwrite untracked and ignored
# files, so this function checks for them. Files from the commit INTERRUPTED are exempt, because they are leftovers of
# an interrupted checkout. To prevent symlink attacks, every directory that git will write to must be trusted.
c3x_prepare_switch() {
  overwrite=$2
  if [ -n "$2" ] && [ -z "${3-}" ] && c3x_is_clean && ! git ls-files -v | grep -q '^[^H]'; then overwrite=; fi
  # List the directories that the checkout will write to. The final "/end" line lets awk detect a git failure earlier
  # in the pipeline.
  changed=$({
    if [ -z "$overwrite" ] && git rev-parse -q --verify HEAD >/dev/null; then git diff-tree -r -z --name-only HEAD "$1" --
    else git ls-files -z && git ls-tree -rz --name-only "$1"; fi && printf '/end\0'
  } | tr '\n\000' '\001\n') && written=$(printf '%s\n' "$changed" | awk '$0 == "/end" { complete = 1; next }
sub(/\/[^\/]*$/, "") && !seen[$0]++
END { exit !complete }') || exit
  # shellcheck disable=SC2015 # The error branch is meant to run if either check fails.
  printf '%s\n' "$written" | c3x_require_trusted_list c3x_require_trusted && c3x_require_trusted_replaced "$1" "$changed" ||
    c3x_fail 'Git must write to that directory to update tracked files or discard edits. If that user needs to keep write access, stop tracking files in the directory, and make the owner of the checkout its owner for one apply.'
  # Find untracked files that the checkout would overwrite. The awk program reads several file lists, each introduced
  # by a "/NAME" line. A submodule that the new commit removes counts as untracked. Uninitialised submodules are listed
  # under "/unused", because git would silently delete their files to make room for a regular file.
  blocking=$({
    printf '/target\0' && git ls-tree -rz "$1" &&
      printf '/interrupted\0' && { [ -z "${3-}" ] || git ls-tree -rz --name-only "$3"; } &&
      printf '/index\0' && git ls-files -z --stage &&
      printf '/unused\0' && c3x_unused_submodules &&
      printf '/untracked\0' && { [ -z "$overwrite" ] || git ls-files -z --others; } && printf '/end\0'
  } | tr '\n\000' '\001\n' | awk 'function check(path, isRepository,  above) {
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

END { exit list != "/end" }') || exit
  [ -z "$blocking" ] || c3x_fail "$blocking" "These untracked or ignored files in $PWD would be overwritten. Move or delete them, then apply again."
}
