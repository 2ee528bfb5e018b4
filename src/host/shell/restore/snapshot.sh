# Saves files before a change, and restores them for a lockout guard or a handler.
# Needs safe-walk.sh, safety-checks.sh and rename-over.sh.
#
# Other users own some of the directories, so each function enters the directory safely and then uses only relative
# names. The functions run in subshells, because they change the working directory.
# shellcheck disable=SC2154 # safe-walk.sh sets the variables.

# c3x_report_unsafe PATH
# Prints the reason why PATH is unsafe, and fails.
c3x_report_unsafe() { printf '%s %s\n' "$1" "$c3x_reason" >&2; return 1; }

# c3x_copy_fd BACKUP
# Copies the file that c3x_with_open_file has opened.
# shellcheck disable=SC2046 # Word splitting is intended: c3x_stat_fd prints several fields.
c3x_copy_fd() { c3x_is_fd_safe_to touch $(c3x_stat_fd) && cp -aL /proc/self/fd/5 "$1"; }

# c3x_copy_entry BACKUP
# Copies "./$c3x_name". While cp runs, a user who can modify the directory could swap in a link to any file. A file is
# therefore copied through its descriptor, and a copy by name counts only if it is a link.
c3x_copy_entry() {
  c3x_reason='could not be copied'
  if [ -z "$c3x_shared" ]; then cp -a -- "./$c3x_name" "$1"
  elif [ -L "./$c3x_name" ]; then cp -a -- "./$c3x_name" "$1" && [ -L "$1" ]
  else c3x_with_open_file c3x_copy_fd "$1"; fi
}

# c3x_print_directory
# Prints the identity of the working directory. Its device can change at a reboot, and a new directory can reuse its inode.
# Not every file system has a time of birth. It replaces the shell, so call it in a subshell.
c3x_print_directory() { exec stat -c %i:%W:%u .; }

# c3x_save_parent BACKUP
# Records the identity of the working directory, if it keeps its files from a user who can change the path to it.
# 81a4 is a world-readable file, so only the directories can keep a user from it.
c3x_save_parent() { c3x_is_safe_to read 81a4 0 1 0 || (c3x_print_directory) >"$1.parent"; }

# c3x_save_entry BACKUP PATH [FOLLOW]
# Copies the file, link or directory at PATH to BACKUP, which is not created if PATH does not exist. With FOLLOW "y", it
# copies the target of a link instead. An unsafe path is skipped, because the step refuses to change it too. So is a
# directory that another user could swap, because cp cannot copy it safely.
c3x_save_entry() (
  c3x_cd_parent "$2" "${3:-n}"
  case $?${3-}$c3x_linked in
    0 | 0yy)
      if [ -e "./$c3x_name" ] || [ -L "./$c3x_name" ]; then
        [ -z "$c3x_shared" ] || [ -L "./$c3x_name" ] || [ -f "./$c3x_name" ] || exit 0
        c3x_save_parent "$1" || exit
        c3x_copy_entry "$1" || { rm -rf -- "$1"; c3x_report_unsafe "$2"; } || exit
      fi ;;
    2) ;;
    *) exit 0 ;;
  esac
  true >"$1.saved"
)

# c3x_enter_saved_parent BACKUP PATH [FOLLOW]
# Enters the directory of PATH, or exits. If a user who can change the path could not reach the file, it returns only to
# the same directory. The status is 3 if that has been replaced.
c3x_enter_saved_parent() {
  if [ ! -s "$1.parent" ]; then c3x_cd_parent "$2" "${3:-n}" c3x_cd_create || c3x_report_unsafe "$2" || exit
  elif ! c3x_cd_parent "$2" "${3:-n}" || [ "$(c3x_print_directory)" != "$(cat "$1.parent")" ]; then
    c3x_reason='was not restored, because its directory has been replaced'
    c3x_report_unsafe "$2" || exit 3
  fi
}

# c3x_enter_restore_stage PATH
# Creates the private directory $c3x_stage in the working directory and enters it, or exits. The copy of PATH is prepared
# there, because cp would follow a link that another user has put in its place.
c3x_enter_restore_stage() {
  c3x_stage=.conn3x-restore-$$ c3x_parent=${PWD%/}
  c3x_mkdir 077 "./$c3x_stage" && cd -P "./$c3x_stage" && [ "$PWD" = "$c3x_parent/$c3x_stage" ] || exit
  # A default ACL overrides the umask.
  { c3x_is_new_directory 077 && chmod 0700 . && c3x_is_empty; } || c3x_report_unsafe "$1" || exit
}

# c3x_restore_entry BACKUP PATH [FOLLOW]
# Reverts PATH to the state that c3x_save_entry recorded. A file or link is replaced atomically.
c3x_restore_entry() (
  [ -e "$1.saved" ] || exit 0
  if [ ! -e "$1" ] && [ ! -L "$1" ]; then
    ! c3x_cd_parent "$2" "${3:-n}" || rm -rf -- "./$c3x_name"
    exit
  fi
  c3x_enter_saved_parent "$@"
  c3x_enter_restore_stage "$2"
  trap 'rm -rf ./entry; cd -P .. && rmdir "./$c3x_stage"' EXIT
  cp -a -- "$1" ./entry || exit
  for c3x_x in ./entry "../$c3x_name"; do [ -L "$c3x_x" ] || [ ! -d "$c3x_x" ] || rm -rf -- "../$c3x_name"; done
  c3x_rename ./entry "../$c3x_name"
)

# c3x_save_target BACKUP PATH
# Saves the target of PATH if it is a trusted link.
c3x_save_target() { c3x_save_entry "$1" "$2" y; }

# c3x_restore_target BACKUP PATH
# Restores the target of PATH if it is a trusted link.
c3x_restore_target() { c3x_restore_entry "$1" "$2" y; }

# c3x_save_directory BACKUP PATH
# Records the owner, mode and ACL of the directory PATH, but not its content. A link is saved as a link.
c3x_save_directory() (
  if [ -L "$2" ]; then c3x_save_entry "$1" "$2" || exit; fi
  c3x_cd "$2" || exit 0
  getfacl -cpnE . >"$1.acl" 2>/dev/null
  stat -c '%u:%g %a' . >"$1.directory"
)

# c3x_restore_directory BACKUP PATH
# Reverts PATH to the state that c3x_save_directory recorded, and creates the directory again if it was removed.
c3x_restore_directory() (
  c3x_restore_entry "$1" "$2" || exit
  [ -s "$1.directory" ] || exit 0
  read -r c3x_old_owner c3x_old_mode <"$1.directory"
  if [ ! -e "$1.saved" ] && c3x_cd_parent "$2" n && { [ -L "./$c3x_name" ] || [ -f "./$c3x_name" ]; }; then
    rm -f -- "./$c3x_name"
  fi
  c3x_cd_create "$2" || c3x_report_unsafe "$2" || exit
  [ ! -s "$1.acl" ] || setfacl --set-file="$1.acl" .
  [ "$(stat -c '%u:%g %a' .)" = "$c3x_old_owner $c3x_old_mode" ] || { chown -- "$c3x_old_owner" . && chmod -- "$c3x_old_mode" .; }
)
