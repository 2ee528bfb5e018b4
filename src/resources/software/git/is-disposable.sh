# Succeeds if the Git checkout in the working directory can be deleted without losing local work. Nested repositories
# are checked too, including submodules at any depth and old submodules that remain in .git/modules. Needs trust.sh,
# status.sh and local-history.sh.

# c3x_has_no_local_files
# Succeeds if the working tree has no modified, untracked or ignored files. It also checks two cases that git status
# misses: files marked skip-worktree or assume-unchanged, and files inside an uninitialised submodule.
c3x_has_no_local_files() {
  own=$(c3x_local_changes --ignored --untracked-files=normal --ignore-submodules=none) && [ -z "$own" ] || return
  git ls-files -z -v --stage | tr '\n\000' '\001\n' | grep -Ev '^H 1[02]' | while IFS= read -r line; do
    path=./${line#*"$(printf '\t')"}
    case $line in
      *"$(printf '\001')"*) false ;;
      ?' 160000 '*) [ -e "$path/.git" ] || [ -z "$(ls -A "$path" 2>/dev/null)" ] ;;
      *) line=${line#* * }; [ ! -e "$path" ] || { [ -f "$path" ] && [ "$(git hash-object -- "$path")" = "${line%% *}" ]; } ;;
    esac || exit
  done
}

repositories=$({ find . -name .git -prune -print0 || printf '/unreadable/.git\0'; } | tr '\n\000' '\001\n')
printf '%s\n' "$repositories" | while IFS= read -r repository; do (
  c3x_require_trusted_checkout "${repository%/.git}" && cd -P -- "${repository%/.git}" && c3x_has_no_local_files || exit
  directory=$(git rev-parse --absolute-git-dir) && c3x_has_no_local_history "$directory" || exit
  [ ! -d "$directory/modules" ] || find "$directory/modules" -type f -name HEAD | while IFS= read -r head; do
    [ ! -d "${head%/*}/objects" ] || c3x_has_no_local_history "${head%/*}" || exit
  done
) </dev/null || exit; done
