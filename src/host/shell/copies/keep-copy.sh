# Copies a file before a script overwrites or deletes it (rule P9). Needs copy-store.sh, copy-expiry.sh, copy-limits.sh,
# copy-location.sh, packaged-file.sh, try-sync.sh, safe-walk.sh and safety-checks.sh. copy-request.ts sets these variables:
#   c3x_copy_reason   "adoption", "update" or "removal".
#   c3x_copy_step     The name of the step.
#   c3x_copy_secrets  "copy" or "skip" if the step's files may hold its secrets, and otherwise empty.
#   c3x_copy_token    The token that authenticates a report.
# shellcheck disable=SC2030,SC2031 # The helpers run inside the subshells that set their variables.

# c3x_keep_copy [NEW [secret]]
# Copies the regular file "./$c3x_name" unless nothing would be lost, and reports the result. Call c3x_cd_parent first.
# It only fails if the copy for an adoption cannot be made.
#   NEW     A path to the content that replaces the file, or an empty string.
#   secret  Marks a file whose content is a managed secret, such as a generated key.
c3x_keep_copy() (
  set +e
  [ -f "./$c3x_name" ] && [ ! -L "./$c3x_name" ] && [ -s "./$c3x_name" ] || exit 0
  [ -z "${2-}" ] || [ "$c3x_copy_reason" = adoption ] || exit 0
  c3x_copy_path=${PWD%/}/$c3x_name c3x_copy_new=${1-}
  c3x_report_copy "$(c3x_with_open_file c3x_copy_open_file 2>/dev/null </dev/null)"
)

# c3x_keep_printed_copy PATH
# Like c3x_keep_copy, for the content on standard input. It stands for a file that only a program can read, such as a crontab.
c3x_keep_printed_copy() (
  umask 077
  c3x_copy_path=$1 c3x_copy_new="" c3x_name=.input-$$
  if { c3x_open_copy_store && c3x_cd "$c3x_copy_store" && trap 'rm -f "./$c3x_name"' EXIT && cat >"./$c3x_name"; } 2>/dev/null; then
    c3x_report_copy "$(c3x_with_open_file c3x_copy_open_file 2>/dev/null)"
  else c3x_report_copy "unwritable - ${c3x_copy_store:-/var/tmp}"; fi
)

# c3x_report_copy RESULT
# Reports the output of c3x_copy_open_file for $c3x_copy_path. Fails if an adoption has no copy.
c3x_report_copy() {
  [ "$1" != needless ] || return 0
  printf '\036copy=%s %s %s\036' "$c3x_copy_token" "${1:-unreadable - -}" "$c3x_copy_path" >&2
  [ "${1%% *}" = copied ] || [ "$c3x_copy_reason" != adoption ]
}

# c3x_keep_copy_at PATH
# Like c3x_keep_copy, for an absolute path whose last component is not followed. An unsafe path is left to the caller's own checks.
c3x_keep_copy_at() ( c3x_cd_parent "$1" n || exit 0; c3x_keep_copy '' )

# c3x_keep_listed_copies
# Calls c3x_keep_copy_at for each line of standard input.
c3x_keep_listed_copies() { while IFS= read -r c3x_copy_line; do c3x_keep_copy_at "$c3x_copy_line" || return; done; }

# c3x_list_changed_files LIST
# Prints the paths of the regular files that do not have their expected hash. LIST has the format of sha256sum(1).
c3x_list_changed_files() {
  set -- "$(printf '%s\n' "$1" | while IFS= read -r c3x_x; do [ ! -f "${c3x_x#*  }" ] || printf '%s\n' "$c3x_x"; done)"
  { printf '%s\n' "$1" | sha256sum -c 2>/dev/null; printf '\n%s\n' "$1"; } |
    awk '$0 == "" { listed = 1; next } !listed { result[$0]; next } { sub(/^[^ ]*  /, "") } !(($0 ": OK") in result)'
}

# c3x_copy_open_file
# Copies the file that is open as descriptor 5. Prints "needless", or OUTCOME ID STORE as copy-reports.ts parses it.
# Prints nothing if the file cannot be read safely.
c3x_copy_open_file() {
  # shellcheck disable=SC2046 # Each field of the output is an argument.
  set -- $(c3x_stat_fd)
  c3x_is_fd_safe_to touch "$@" || return
  c3x_copy_device=${5%:*} c3x_copy_mode=$6 c3x_copy_owner=$2:$4 c3x_copy_size=$9
  # Each reader opens the file again. Without /proc, only the name leads to it.
  c3x_copy_source=/proc/self/fd/5
  if ! [ -e "$c3x_copy_source" ]; then
    [ -z "$c3x_shared" ] || return
    c3x_copy_source=$PWD/$c3x_name
  fi
  c3x_copy_private=yes
  if c3x_is_public_file "$1"; then
    [ -n "$c3x_copy_secrets" ] || c3x_copy_private=no
  elif [ "$c3x_copy_secrets" = skip ]; then echo needless; return; fi
  if c3x_is_same_as_new || { [ "$2" = 0 ] && c3x_is_packaged_file "$c3x_copy_path" "$c3x_copy_source"; }; then echo needless; return; fi
  umask 077
  if ! c3x_open_copy_store; then echo "unwritable - ${c3x_copy_store:-/var/tmp}"
  elif ! c3x_reserve_copy "$c3x_copy_size"; then echo "limit - $c3x_copy_store"
  else c3x_write_copy; fi
}

# c3x_is_public_file MODE
# Succeeds if every user can read a file in the working directory that has this hexadecimal mode.
c3x_is_public_file() { [ $((0x$1 & 4)) -ne 0 ] && [ -z "$c3x_restricted$c3x_passed" ]; }

# c3x_is_same_as_new
# Succeeds if the new content equals the old one.
c3x_is_same_as_new() {
  [ -n "$c3x_copy_new" ] && [ "$(c3x_exec_stat "$c3x_f_size" -L "$c3x_copy_new")" = "$c3x_copy_size" ] || return
  c3x_copy_hash=$(c3x_sha256 exec <"$c3x_copy_source") && [ "$(c3x_sha256 exec <"$c3x_copy_new")" = "$c3x_copy_hash" ]
}

# c3x_open_copy_store
# Sets $c3x_copy_store to the effective user's store, and creates it if necessary.
c3x_open_copy_store() {
  c3x_find_copy_stores
  c3x_copy_store=
  for c3x_copy_store in $c3x_private_dirs; do break; done
  [ -n "$c3x_copy_store" ] || c3x_copy_store=$(mktemp -d /var/tmp/conn3x-copies.XXXXXX) || return
  [ -d "$c3x_copy_store" ] || mkdir -m 700 "$c3x_copy_store" || [ -d "$c3x_copy_store" ]
}

# c3x_write_copy
# Writes the content and then the description, and prints the result. A failure leaves no part of the copy behind.
c3x_write_copy() {
  c3x_copy_place=$c3x_copy_store
  if c3x_copy_file=$(mktemp "$c3x_copy_store/$(date -u +%Y%m%dT%H%M%SZ)-XXXXXX") && c3x_enter_copy_location && (c3x_fill_copy); then
    echo "copied ${c3x_copy_file##*/} $c3x_copy_store"
  else
    [ -z "$c3x_copy_file" ] || c3x_delete_copy "$c3x_copy_file"
    [ "$c3x_copy_place" = "$c3x_copy_store" ] || c3x_copy_outcome=confined
    echo "${c3x_copy_outcome:-unwritable} - $c3x_copy_store"
  fi
}

# c3x_fill_copy
# Writes the copy $c3x_copy_file, whose content belongs in the working directory. Call it in a subshell.
c3x_fill_copy() {
  c3x_copy_content=./${c3x_copy_file##*/}
  # Another user may keep the file growing.
  head -c "$c3x_copy_size" <"$c3x_copy_source" >"$c3x_copy_content" || exit
  printf '%s\n' "reason: $c3x_copy_reason" "size: $c3x_copy_size" "mode: $c3x_copy_mode" "owner: $c3x_copy_owner" \
    "private: $c3x_copy_private" "step: $c3x_copy_step" "path: $c3x_copy_path" >"$c3x_copy_file.info" || exit
  c3x_try_sync sync "$c3x_copy_content" "$c3x_copy_file.info" || sync
}
