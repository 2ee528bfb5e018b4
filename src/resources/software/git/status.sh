# Reports local changes. Git also lists a file as modified if it was committed without the conversions that its attributes
# now ask for, such as eol, ident or working-tree-encoding (gitattributes(5)). No checkout can remove that difference.

# c3x_git_changes ARGUMENT...
# Runs git status with the output format that the other functions read.
c3x_git_changes() { git -c core.fsmonitor= -c core.quotePath=false status --porcelain=v2 --no-renames --no-show-stash "$@"; }

# c3x_is_converted LINE
# Succeeds if the file or submodule in a line of c3x_git_changes has the committed bytes, or those that a checkout writes.
# It sets $entry to the path.
c3x_is_converted() {
  blob=${1#* * * * * * * }
  entry=${blob#* } blob=${blob%% *}
  case $entry in '"'*) return 1 ;; esac
  case $1 in
    '1 .M N... 100644 100644 100644 '* | '1 .M N... 100755 100755 100755 '*)
      actual=$(git hash-object --no-filters -- "$entry") || return
      [ "$actual" = "$blob" ] || [ "$actual" = "$({ git cat-file --filters --path="$entry" "$blob" || echo failed; } | git hash-object --stdin)" ] ;;
    '1 .M S.M. '*) (cd -P -- "./$entry" && inner=$(c3x_local_changes --untracked-files=no --ignore-submodules=none) && [ -z "$inner" ]) ;;
    *) false ;;
  esac
}

# c3x_local_changes ARGUMENT...
# Prints the lines of c3x_git_changes that conversions do not explain.
c3x_local_changes() (
  changes=$(c3x_git_changes "$@") || exit
  printf '%s\n' "$changes" | while IFS= read -r line; do c3x_is_converted "$line" || printf '%s\n' "$line"; done
)
