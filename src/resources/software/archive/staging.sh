# Manages the private staging directories in which archives are extracted. Their names start with $prefix. The owner of
# the destination could give any directory such a name, so a staging directory must also be private, and either be
# empty or contain the marker file. Needs safe-walk.sh.

# c3x_enter_private NAME
# Enters a subdirectory. Fails if it is a link, belongs to another user, or has permissions for its group or others.
c3x_enter_private() {
  set -- "$PWD/$1" "./$1"
  # shellcheck disable=SC2046 # Each field of the output is an argument.
  cd -P -- "$2" && [ "$PWD" = "$1" ] && set -- $(c3x_stat "$c3x_f_uid_mode" .) && [ "$1" = "$c3x_euid" ] && [ $((0x$2 & 0x3f)) -eq 0 ]
}

# c3x_enter_new_private NAME
# Enters an empty subdirectory of the effective user and makes it private. A default ACL overrides the umask, so the mode is set
# again from inside. mkdir -m is not safe for that: BusyBox calls chmod(2) with the name, which may be a link by then.
c3x_enter_new_private() {
  set -- "$PWD/$1" "./$1"
  cd -P -- "$2" && [ "$PWD" = "$1" ] && [ "$(c3x_stat %u .)" = "$c3x_euid" ] && c3x_is_empty && chmod go-rwx . && c3x_is_empty
}

# c3x_clean
# Removes the staging directories in the working directory, including those that a killed run has left.
c3x_clean() {
  for d in "$prefix"*; do
    [ -d "$d" ] || continue
    (c3x_enter_private "$d" && [ -f .conn3x-staging ] && chmod -R u+rwX . && rm -rf -- ./* .conn3x-staging)
    rmdir -- "$d"
  done 2>/dev/null
}
