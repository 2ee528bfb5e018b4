# Checks that a working tree can move to another commit without losing untracked files. Needs trust.sh, status.sh and programs.sh.

# c3x_is_clean
# Succeeds if there are no uncommitted changes to tracked files. Submodules are ignored.
c3x_is_clean() { [ -z "$(c3x_local_changes --untracked-files=no --ignore-submodules=all)" ]; }

# c3x_require_trusted_replaced COMMIT PATHS
# Checks the directories in PATHS (one per line) that COMMIT replaces with a file. Git deletes these recursively, so no
# other user may have write access anywhere inside them.
c3x_require_trusted_replaced() (
  c3x_is_protected "$c3x_euid" || exit 0
  set -f
  IFS='
'
  for path in $2; do
    # shellcheck disable=SC2015 # The path is skipped unless all conditions hold.
    [ -d "./$path" ] && ! [ -L "./$path" ] && [ "$(git cat-file -t "$1:$path" 2>/dev/null)" = blob ] || continue
    c3x_require_private tree "./$path" || exit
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
# Exits with an error unless "c3x_switch COMMIT" is safe in the working directory.
#
# It sets $overwrite to FORCE only if there are edits to discard. --force would also overwrite untracked and ignored
# files, so this function checks for them. Files from the commit INTERRUPTED are exempt, because they are leftovers of
# an interrupted checkout. To prevent symlink attacks, every directory that git will write to is checked.
c3x_prepare_switch() {
  overwrite=$2
  if [ -n "$2" ] && [ -z "${3-}" ] && c3x_is_clean && ! git ls-files -v | grep -q '^[^H]'; then overwrite=; fi
  # The final "/end" line reveals a failure of git earlier in the pipeline.
  changed=$({
    if [ -z "$overwrite" ] && git rev-parse -q --verify HEAD >/dev/null; then git diff-tree -r -z --name-only HEAD "$1" --
    else git ls-files -z && git ls-tree -rz --name-only "$1"; fi && printf /end
  } | tr '\n\000' '\001\n')
  case $changed in /end | *[[:cntrl:]]/end) changed=${changed%/end} ;; *) exit 1 ;; esac
  # A forced checkout may write to every directory, and one scan is much faster than checking each.
  if [ -z "$overwrite" ] || ! c3x_require_private tree . 2>/dev/null; then
    printf %s "$changed" | c3x_require_private_parents && c3x_require_trusted_replaced "$1" "$changed" || exit
  fi
  # Git would otherwise update the other files and leave these behind.
  git diff-tree -r -z --name-only HEAD "$1" -- 2>/dev/null | tr '\n\000' '\001\n' | c3x_print_parents | while IFS= read -r path; do
    [ -w "$path" ] || [ ! -d "$path" ] || [ -L "$path" ] ||
      c3x_fail "The new commit changes files in $PWD${path#.}, but $(id -un) cannot write to that directory. Give that user write access, for example through its group."
  done || exit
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

# c3x_switch COMMIT OPTION...
# Checks out COMMIT after c3x_prepare_switch. Git refuses to update a file that only its conversions have modified, so
# such files are deleted first, and restored if the checkout fails.
#
# --no-overwrite-ignore protects ignored files, such as .env, that the new commit starts to track.
c3x_switch() (
  target=$1
  shift
  deleted=$(c3x_git_changes --untracked-files=no --ignore-submodules=all | while IFS= read -r line; do
    c3x_is_converted "$line" && ! git --literal-pathspecs diff-tree --quiet -r HEAD "$target" -- "$entry" && rm -f -- "$entry" && printf '%s\n' "$entry"
  done)
  git checkout -q --no-overwrite-ignore --no-recurse-submodules ${overwrite:+"$overwrite"} "$@" "$target" -- && exit
  [ -z "$deleted" ] || printf '%s\n' "$deleted" | git checkout-index -q -u --stdin
  exit 1
)
