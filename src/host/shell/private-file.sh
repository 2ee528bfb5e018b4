# Keeps other users from opening a new file. The shell creates files with mode 0666, and in a directory with a default ACL the
# kernel ignores the umask (acl(5)). A later chmod does not help, because a descriptor stays usable once it is open.
# Needs safe-walk.sh, rename-over.sh, and the function "refuse" of put-file-script.ts.

# c3x_is_private PATH
# Succeeds if the group and others have no permissions on PATH, and sets $creator to the UID of its owner.
# Ends the script if PATH cannot be inspected.
c3x_is_private() {
  # shellcheck disable=SC2046 # Word splitting is intended: stat prints two numbers.
  set -- $(c3x_exec_stat "$c3x_f_uid_mode" -L "$1")
  creator=${1:?}
  [ $((0x$2 & 63)) = 0 ]
}

# c3x_make_private NAME FILE
# Ensures that no other user has opened the new, empty file NAME. The file must be open on descriptor 4, and FILE is a
# path to it.
# If its permissions were too wide, it is replaced with a file created in a private directory, and descriptor 4 is
# reopened.
# File systems that ignore chmod are tolerated. Any other failure ends the script.
c3x_make_private() {
  ! c3x_is_private "$2" && chmod 600 "$2" 2>/dev/null && c3x_is_private "$2" || return 0
  dir=$(mktemp -d ./.conn3x-XXXXXX) && exec 6<"$dir/." || exit 1
  at=/proc/self/fd/6 us=$creator
  [ -d $at ] || at=$dir
  # shellcheck disable=SC2015 # The error branch is meant to run if either test fails.
  c3x_is_private "$at" && [ "$creator" = "$us" ] || refuse 'its temporary directory was replaced'
  set -C
  # shellcheck disable=SC2015 # The cleanup is meant to run if any of the commands fails.
  command exec 4>"$at/$1" && chmod 600 "$at/$1" && c3x_rename "$at/$1" "$1" || { rm -f "$at/$1"; rmdir "$dir"; exit 1; }
  set +C
  exec 6<&-
  rmdir "$dir"
}
