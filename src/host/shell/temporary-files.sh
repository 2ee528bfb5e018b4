# Removes the temporary files that a killed shell or a power failure left behind. Needs safe-walk.sh.
# Their names have the form .conn3x-FAMILY-RUN-NONCE-PID, where FAMILY is a hash of the target's path: see temporary-files.ts.

# c3x_sweep FAMILIES
# Removes stale temporary files from the working directory. A file is stale if the process that wrote it has exited.
# Only root removes other users' files.
# FAMILIES is a space-separated list of target path hashes whose stale files are removed immediately. Other files must
# be over a minute old, because their writer may be running on another machine that mounts the directory.
# It prints nothing, and its exit status is meaningless.
c3x_sweep() {
  for t in ./.conn3x-????????????-????????-????????-*; do
    n=${t##*/.conn3x-} p=${t##*-}
    case $n in *[!0-9a-f-]*) continue ;; esac
    case $p in '' | *[!0-9]*) continue ;; esac
    if ! [ -L "$t" ]; then
      [ -f "$t" ] || [ -d "$t" ] || continue
      [ -O "$t" ] || [ "$c3x_euid" = 0 ] || continue
    fi
    if kill -0 "$p" 2>/dev/null || [ -d "/proc/$p" ]; then continue; fi
    case " $1 " in
      *" ${n%%-*} "*) ;;
      *) [ -n "$(find "$t" -prune -mmin +1 2>/dev/null)" ] || continue ;;
    esac
    if [ -d "$t" ] && ! [ -L "$t" ]; then
      (c3x_sweep_links "$t" "$PWD/${t#./}") 2>/dev/null && rmdir -- "$t"
    else
      rm -f -- "$t"
    fi 2>/dev/null
  done
}

# c3x_sweep_at DIR FAMILIES
# Runs c3x_sweep in DIR, which is only entered if it contains a temporary name. It prints nothing and always succeeds.
c3x_sweep_at() {
  set -- "$1" "$2" "$1"/.conn3x-*
  [ $# = 3 ] && [ "$3" = "$1/.conn3x-*" ] || (c3x_cd "$1" && c3x_sweep "$2") 2>/dev/null || :
}

# c3x_sweep_links NAME PHYSICAL_PATH
# Empties a temporary directory of hard links that an interrupted recursive chmod or chown left behind, or the staging
# directory of a tree, whose only entry is a directory with the same name (see tree/stage-tree.sh).
# To avoid deleting real data, the directory must be owned by the effective user and have mode 0700 (0x1c0), apart from an
# inherited setgid bit (0x400). The inner directory of a tree must belong to that user too. A link is
# deleted only if the original file still exists in the parent directory, or if it belongs to the user who could have
# deleted the original ($c3x_writer_uid). The function fails at the first link that it cannot delete safely.
c3x_sweep_links() {
  cd -P -- "$1" && [ "$PWD" = "$2" ] || return
  t=$1
  # shellcheck disable=SC2046 # Word splitting is intended: stat prints two numbers.
  set -- $(c3x_stat "$c3x_f_uid_mode" .)
  [ "$1" = "$c3x_euid" ] && [ $((0x$2 & 0xbff)) -eq $((0x1c0)) ] || return
  if [ -O "$t" ]; then c3x_sweep_tree "$t"; fi
  for t in ./* ./.[!.]* ./..?*; do
    [ -e "$t" ] || [ -L "$t" ] || continue
    if [ -d "$t" ] && ! [ -L "$t" ]; then return 1; fi
    # shellcheck disable=SC2046 # Word splitting is intended: stat prints one word for each path.
    set -- $(c3x_stat %d:%i:%u "$t" "../${t#./}")
    [ "$1" = "${2-}" ] || [ "${1##*:}" = "$c3x_writer_uid" ] || return
    rm -f -- "$t"
  done
}

# c3x_sweep_tree ./NAME [UID]
# Removes a directory recursively, each entry from inside its parent. The "rm -r" of BusyBox and uutils deletes by path, so a user
# who has one of the subdirectories open could redirect it with a symbolic link. With UID, it enters only that user's directories.
c3x_sweep_tree() {
  ( set -- "$1" "$PWD/${1#./}" "${2-}"
    cd -P -- "$1" && [ "$PWD" = "$2" ] || exit
    [ -z "$3" ] || [ "$(stat -c %u .)" = "$3" ] || exit
    [ -w . ] || chmod u+w .
    printf '%s\0' ./* ./.[!.]* ./..?* | xargs -0 rm -f --
    for t in ./* ./.[!.]* ./..?*; do [ ! -d "$t" ] || c3x_sweep_tree "$t" "$3"; done
  ) && rmdir -- "$1"
}
