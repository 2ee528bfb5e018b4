# Removes the temporary files that a killed shell or a power failure left behind. Needs safe-walk.sh.
# Their names have the form .conn3x-FAMILY-RUN-NONCE-PID, where FAMILY is a hash of the target's path: see temporary-files.ts.

# c3x_sweep FAMILIES
# Removes the temporary files in the working directory whose writer has ended and that belong to the effective user. Root removes
# those of every user. FAMILIES is a list separated by spaces. A file of another family must also be older than a minute, because
# its writer may run on another machine that shares the directory. It prints nothing, and the exit status has no meaning.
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

# c3x_sweep_links NAME PHYSICAL_PATH
# Enters and empties a temporary directory in which a recursive operation kept hard links (one-by-one.sh). The directory must
# belong to the effective user and have mode 0700 (0x1c0). Each entry must be a hard link to the entry of the same name in the
# parent, or belong to the user $c3x_writer_uid, who may have removed the original. So nothing is lost if another directory was
# given such a name. It fails at the first entry that must stay.
c3x_sweep_links() {
  cd -P -- "$1" && [ "$PWD" = "$2" ] || return
  # shellcheck disable=SC2046 # The output is two numbers.
  set -- $(c3x_stat "$c3x_f_uid_mode" .)
  [ "$1" = "$c3x_euid" ] && [ $((0x$2 & 0xfff)) -eq $((0x1c0)) ] || return
  for t in ./* ./.[!.]* ./..?*; do
    [ -e "$t" ] || [ -L "$t" ] || continue
    if [ -d "$t" ] && ! [ -L "$t" ]; then return 1; fi
    # shellcheck disable=SC2046 # The output is one word for each path.
    set -- $(c3x_stat %d:%i:%u "$t" "../${t#./}")
    [ "$1" = "${2-}" ] || [ "${1##*:}" = "$c3x_writer_uid" ] || return
    rm -f -- "$t"
  done
}
