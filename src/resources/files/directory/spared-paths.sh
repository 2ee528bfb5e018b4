# Helps a recursive purge or permission change skip the paths that other steps manage. $d is the real path of the
# directory being processed.

# c3x_locate DIRECTORY NAME
# Resolves DIRECTORY/NAME, whose directories need not exist yet. If the result is below $d, it sets $m to a pattern for the -path
# test of find(1) and returns 0.
c3x_locate() {
  q=$1
  r=$2
  until [ -d "$q/" ]; do
    r=${q##*/}/$r
    q=${q%/*}
  done
  q=$(cd -P -- "$q/" && pwd -P && echo .) || return
  q=${q%??}
  # shellcheck disable=SC2154 # The calling script sets d.
  case $q/$r in "$d"/*) ;; *) return 1 ;; esac
  m=$q/$r
  m=.${m#"$d"}
  case $m in *[][*?\\]*) m=$(printf '%s.\n' "$m" | sed 's/[][*?\\]/\\&/g') && m=${m%.} ;; esac
}
