# Decides which operations are safe on a file or directory that an attacker may have moved or hard-linked into place.
# Needs safe-walk.sh.
#
# A user with write access to a directory can move another user's file into it, even without permission to read that
# file. Reading the file, changing its owner or loosening its mode could then expose it. On an object of root or the login,
# these operations are therefore allowed only if every such user can already read it. Other users who share a directory are
# not protected from each other.
#
# Files are kept open during the check to prevent race conditions: a name can be redirected, but a descriptor cannot.

# c3x_is_safe_to OPERATION MODE UID LINKS GID
# Succeeds if OPERATION is safe on an object in the directory that c3x_check_ancestors inspected last. Otherwise it returns 1 and
# sets $c3x_reason, and for a private object also $c3x_explanation to the output of c3x_explain_writers.
# MODE is hexadecimal and includes the file type. OPERATION is one of:
#   touch      Replace or remove the object. It must not be a hard link to another user's file.
#   read       Send its content to the controller.
#   give       Change its owner or group.
#   open:BITS  Set its mode to the octal BITS. The owner and group stay, or become root's.
c3x_is_safe_to() {
  c3x_reason='changed while it was being checked'
  [ $# -eq 5 ] || return 1
  case $1 in touch | read | give | open:[0-7]*) ;; *) return 1 ;; esac
  [ -n "$c3x_writer_uid" ] && [ "$3" != "$c3x_writer_uid" ] || return 0
  [ "$3" != "$c3x_owner" ] || c3x_is_protected "$3" || return 0
  # 0xf000 masks the file type, and 0x4000 is a directory (inode(7)).
  if [ "$4" -ne 1 ] && [ $((0x$2 & 0xf000)) -ne $((0x4000)) ]; then
    c3x_reason="has multiple hard links and was left unchanged, because $(c3x_explain_writers)"
    return 1
  fi
  c3x_is_protected "$3" || return 0
  case $1 in
    touch) return 0 ;;
    # A mode is safe if it adds no permission for the group or for others (0x3f).
    open:*) [ $((0${1#open:} & ~0x$2 & 0x3f)) -ne 0 ] || return 0 ;;
  esac
  for c3x_writer in $c3x_writers; do
    ! c3x_is_accessible "$2" "$5" || continue
    if [ "$3" = 0 ]; then c3x_reason=root; else c3x_reason='the login'; fi
    c3x_explanation=$(c3x_explain_writers)
    c3x_reason="is a private file or directory of $c3x_reason that another user may have moved to this path, because $c3x_explanation"
    return 1
  done
}

# c3x_is_accessible MODE GID
# Succeeds if the untrusted user $c3x_writer can already reach and read a file with this mode (in hexadecimal) and
# group.
c3x_is_accessible() {
  for c3x_ancestor in $c3x_restricted; do
    case $c3x_ancestor in
      "$c3x_writer":*) ;;
      *:x)
        c3x_ancestor=${c3x_ancestor#*:}
        c3x_is_member "$c3x_writer" "${c3x_ancestor%:x}" || return 1 ;;
      *) return 1 ;;
    esac
  done
  # Select the permissions that count as access: none for a symlink, r for a file, rx for a directory, and rw for other
  # types.
  case $((0x$1 & 0xf000)) in
    40960) return 0 ;;
    32768) c3x_need=$((0x24)) ;;
    16384) c3x_need=$((0x2d)) ;;
    *) c3x_need=$((0x36)) ;;
  esac
  [ $((0x$1 & c3x_need)) -eq $c3x_need ] ||
    { [ $((0x$1 & c3x_need & 0x38)) -eq $((c3x_need & 0x38)) ] && c3x_is_member "$c3x_writer" "$2"; }
}

# c3x_is_cwd_safe_to OPERATION
# Succeeds if OPERATION (see c3x_is_safe_to) is safe on the working directory itself. An empty directory is always
# safe, because it has no content to expose. As a side effect, it runs c3x_check_ancestors on the parent directory.
c3x_is_cwd_safe_to() {
  # shellcheck disable=SC2046 # Word splitting is intended: stat prints four numbers.
  set -- "$1" $(c3x_stat "$c3x_f_mode %u 1 %g" .)
  # Moving a directory to another parent needs write access to it (rename(2)), so a sticky parent protects it.
  c3x_check_ancestors "${PWD%/*}" .. "${3-}" || return 1
  c3x_is_safe_to "$@" || c3x_is_empty
}

# c3x_with_open_file COMMAND...
# Opens "./$c3x_name" on descriptor 5 and runs COMMAND in a subshell. Call c3x_cd_parent first.
# An attacker could replace the file with a FIFO, which would make open(2) hang. If other users can modify the
# directory, a watchdog therefore kills the subshell when opening takes more than five seconds.
c3x_with_open_file() (
  if [ -n "$c3x_writer_uid" ] && [ -L /proc/self ]; then
    # Read the subshell's PID from /proc, because $$ holds the PID of the parent shell.
    read -r c3x_pid c3x_x </proc/self/stat || exit
    (
      cd / && c3x_s="" c3x_x=
      trap 'c3x_x=y; kill $c3x_s' TERM
      sleep 5 &
      c3x_s=$!
      [ -z "$c3x_x" ] || kill $c3x_s
      wait $c3x_s && [ -z "$c3x_x" ] && kill -9 "$c3x_pid"
    ) </dev/null >/dev/null 2>&1 &
    c3x_pid=$!
  else c3x_pid=; fi
  { [ -z "$c3x_pid" ] || kill "$c3x_pid"; c3x_pid=; "$@"; } 5<"./$c3x_name" || {
    c3x_x=$?
    [ -z "$c3x_pid" ] || kill "$c3x_pid"
    exit "$c3x_x"
  }
)

# c3x_stat_fd
# Prints these fields of the file that is open as descriptor 5, with one process: the hexadecimal mode, the UID, the link count,
# the GID, DEVICE:INODE, and then $c3x_f_details. It replaces the shell with stat(1), so call it as $(c3x_stat_fd).
if [ -L /proc/self ]; then
  c3x_stat_fd() { c3x_exec_stat "$c3x_f_mode %u $c3x_f_links %g %d:%i $c3x_f_details" -L /proc/self/fd/5; }
else
  c3x_stat_fd() { c3x_exec_stat "$c3x_f_mode %u $c3x_f_links %g %d:%i $c3x_f_details" <&5; }
fi

# c3x_is_fd_safe_to OPERATION FIELD...
# Like c3x_is_safe_to, but checks the regular file that is open on descriptor 5. FIELD... is the output of c3x_stat_fd.
# To detect a symlink attack, its inode must match that of "./$c3x_name", unless the untrusted user owns the file
# anyway.
c3x_is_fd_safe_to() {
  c3x_reason='changed while it was being checked'
  [ $# -gt 5 ] && [ $((0x$2 & 0xf000)) -eq $((0x8000)) ] || return 1
  [ -z "$c3x_writer_uid" ] || [ "$3" = "$c3x_writer_uid" ] ||
    [ "$(c3x_stat "%d:%i $c3x_f_links" "./$c3x_name")" = "$6 $4" ] || return 1
  # A user's link must not reach someone else's file that is a mount point, which that user could not have moved.
  [ -z "$c3x_user_links" ] || [ "$3" = "$c3x_writer_uid" ] || c3x_is_on_this_mount || c3x_refuse_link || return
  c3x_is_safe_to "$1" "$2" "$3" "$4" "$5"
}

# c3x_sha256 [exec]
# Prints a line that begins with the SHA-256 hash of standard input. Pass "exec" inside $(...) to avoid an extra fork.
# Returns 1 if no hashing tool is installed.
c3x_sha256() {
  if command -v sha256sum >/dev/null 2>&1; then "$@" sha256sum
  elif command -v shasum >/dev/null 2>&1; then shasum -a 256
  elif command -v openssl >/dev/null 2>&1; then openssl dgst -sha256 -r
  elif command -v busybox >/dev/null 2>&1; then busybox sha256sum
  else return 1; fi
}
