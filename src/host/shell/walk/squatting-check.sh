# Detects an object that another user may have created in advance in a directory such as /tmp. Needs safe-walk.sh.

# c3x_is_squatted PARENT OBJECT
# Succeeds if PARENT is sticky and world-writable (0x202), and OBJECT belongs neither to root, nor to the effective user, nor to
# the owner of PARENT. It also succeeds if PARENT is sticky and stat(1) fails. Other parents cost no process.
c3x_is_squatted() {
  [ -k "$1" ] || return 1
  # shellcheck disable=SC2046 # The output is two numbers for each path.
  set -- $(c3x_stat "$c3x_f_uid_mode" "$1" "$2")
  [ $# -ne 4 ] || { [ $((0x$2 & 0x202)) -eq $((0x202)) ] && [ "$3" != "$1" ] && ! c3x_is_trusted "$3"; }
}
