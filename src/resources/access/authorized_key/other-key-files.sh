# Reads the authorized keys files that sshd uses for a user. Needs c3x_section, print-text-file.sh, home-file.sh and
# key-patterns.sh. If sshd reports no paths, the defaults from sshd_config(5) are used. Globs in the paths are expanded, as in
# OpenSSH 10.

# c3x_print_key_owner PATH [UID]
# Prints the section "owner" with all names of the account that c3x_find_key_owner finds for PATH, unless it has this UID.
c3x_print_key_owner() (
  c3x_cd_parent "$1" y || { [ $? -eq 2 ] && c3x_enter "$c3x_reached"; } || exit 0
  c3x_find_key_owner "$([ -n "$c3x_rest" ] || c3x_exec_stat %u "./$c3x_name" 2>/dev/null)" || exit 0
  [ "$c3x_key_owner" != "${2-}" ] || exit 0
  c3x_section owner
  { grep "^[^:]*:[^:]*:$c3x_key_owner:" /etc/passwd || getent passwd "$c3x_key_owner" || echo "$c3x_key_owner"; } | cut -d: -f1
)

# c3x_print_other_key_files USER
# Prints the additional key files that sshd reads for USER, such as authorized_keys2. For each file, the output section
# "other" contains SCOPE PATH, and "other N" contains the content if the file exists. Prints the section "ignored" if
# sshd does not read ~/.ssh/authorized_keys. The section "modes" has UID GID MODE PATH for that file and its
# directories, and "lax" means that StrictModes is off. Call c3x_print_home_file first.
c3x_print_other_key_files() {
  [ -n "$c3x_entry" ] || return 0
  c3x_ignored=y c3x_own=${c3x_home%/}/.ssh/authorized_keys
  c3x_print_key_files "$1"
  [ -z "$c3x_ignored" ] || c3x_section ignored
  [ -z "$c3x_lax" ] || c3x_section lax
  # sshd checks the directories of the resolved path, so those before a symbolic link do not count.
  set -- "$c3x_own"
  [ -L "$1" ] || set -- "$1" "${1%/*}"
  [ -L "$1" ] || [ -L "$2" ] || set -- "$@" "$c3x_home"
  c3x_modes=$(exec stat -L -c '%u %g %a %n' -- "$@" 2>/dev/null)
  [ ! -f "$1" ] || c3x_section modes "$c3x_modes"
  # The file, or else the nearest directory, usually belongs to the user.
  [ "${c3x_modes%% *}" = "${c3x_entry%%:*}" ] || c3x_print_key_owner "$c3x_own" "${c3x_entry%%:*}"
}

# c3x_print_key_files USER
# Prints the sections "other" and "other N" for each key file of USER except $c3x_own, and clears $c3x_ignored if sshd reads
# that file. If $c3x_printed is set, it lists the shared files that are not printed again.
c3x_print_key_files() {
  c3x_key_user=$1 c3x_number=0
  c3x_read_key_patterns "$1"
  set -f
  # shellcheck disable=SC2086 # The value is a list of patterns.
  set -- ${c3x_patterns:-.ssh/authorized_keys .ssh/authorized_keys2}
  set +f
  for c3x_pattern do
    c3x_expand_key_pattern "$c3x_pattern" "$c3x_key_user" "${c3x_entry%%:*}" "$c3x_home" || continue
    # shellcheck disable=SC2086 # The glob must be expanded.
    case $c3x_patterns in *[*?[]*) IFS=; set -- $c3x_expanded; unset IFS ;; *) set -- "$c3x_expanded" ;; esac
    for c3x_keys do
      if [ "$c3x_keys" = "$c3x_own" ]; then c3x_ignored=; continue; fi
      # shellcheck disable=SC3013 # Every supported shell has -ef, and POSIX.1-2024 includes it.
      if [ "$c3x_keys" -ef "$c3x_own" ] && [ "$(readlink -f "$c3x_keys")" = "$(readlink -f "$c3x_own")" ]; then c3x_ignored=; continue; fi
      case $c3x_scope${c3x_printed-} in shared*":$c3x_keys:"*) continue ;; shared:*) c3x_printed=$c3x_printed$c3x_keys: ;; esac
      c3x_section other "$c3x_scope $c3x_keys"
      [ ! -e "$c3x_keys" ] || c3x_print_text_file "$c3x_keys" y "other $c3x_number"
      c3x_number=$((c3x_number + 1))
    done
  done
}

# c3x_print_all_key_files
# Prints a record with one section "account" for each local account, and then one record with the key files of each. Their
# users control the files, so the size of each is limited. A file that the accounts share is printed once.
c3x_print_all_key_files() {
  c3x_passwd=$(cat /etc/passwd) c3x_text_limit=262144 c3x_printed=: c3x_own=''
  printf '%s\n' "$c3x_passwd" | while read -r _; do c3x_section account; done
  c3x_resolve_accounts
  printf '%s\n' "$c3x_passwd" | while IFS=: read -r c3x_account _ c3x_entry _ _ c3x_home _; do
    c3x_section ''
    [ -d "$c3x_home" ] || continue
    c3x_section user "$c3x_account"
    c3x_print_key_files "$c3x_account" </dev/null
  done
}
