# A part of put-file-script.ts that inspects the file $name before it is replaced. A symbolic link is replaced, not followed.
# Needs safe-walk.sh, safety-checks.sh, and the functions "refuse" and c3x_refuse. Ends the script if the object must not be replaced.
# If the file exists, it sets:
#   old                    The hexadecimal mode, UID, link count, GID and permission bits.
#   old_mode, old_owner    The octal mode and UID:GID.
#   like_mode, like_owner  The same values, as the defaults for the new file.
if [ -e "$name" ] && [ ! -L "$name" ]; then
  [ ! -d "$name" ] || refuse 'it is a directory'
  [ -f "$name" ] || refuse 'it is not a regular file'
  old=$(c3x_exec_stat "$c3x_f_mode %u $c3x_f_links %g $c3x_f_perms" "$name") || exit 1
  # shellcheck disable=SC2086 # Word splitting is intended: $old holds five numbers.
  set -- $old
  c3x_is_safe_to touch "$1" "$2" "$3" "$4" || c3x_refuse "$c3x_reason"
  old_mode=$5 old_owner=$2:$4 like_owner=$2:$4
  # Drop the setuid and setgid bits if other users can modify the directory, because an attacker may have set them.
  [ -z "$c3x_shared" ] || case $old_mode in ????) old_mode=${old_mode#?} ;; esac
  like_mode=$old_mode
fi
