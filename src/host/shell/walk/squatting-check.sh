# Detects squatting, in which an attacker pre-creates a file or directory in a world-writable location such as /tmp.
# Needs safe-walk.sh.

# c3x_is_squatted PARENT OBJECT
# Succeeds if another user may have pre-created OBJECT. That is the case if PARENT is sticky and world-writable (0x202)
# like /tmp, and OBJECT has an untrusted owner. Root, the effective user and the owner of PARENT are trusted.
# stat(1) runs only if PARENT is sticky. If it fails, OBJECT is assumed to be squatted.
c3x_is_squatted() {
  [ -k "$1" ] || return 1
  # shellcheck disable=SC2046 # Word splitting is intended: stat prints two numbers for each path.
  set -- $(c3x_stat "$c3x_f_uid_mode" "$1" "$2")
  [ $# -ne 4 ] || { [ $((0x$2 & 0x202)) -eq $((0x202)) ] && [ "$3" != "$1" ] && ! c3x_is_trusted "$3"; }
}
