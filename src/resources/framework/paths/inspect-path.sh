# Safely inspects one path that other users may be able to modify. Requires safe-walk.sh, private-directories.sh and
# safety-checks.sh, and for hashes also path-facts.sh and large-file-hashes.sh. The caller sets:
#   c3x_follow       "y" to follow a trusted symbolic link at the path.
#   c3x_hashes       "y" to print the hash of a readable file, and "n" otherwise.
#   c3x_print_up_to  The maximum size in bytes of a file whose content is printed. If empty, no content is printed.

c3x_print_up_to="" c3x_nl='
'

# c3x_find_restored
# Sets $c3x_restored to the paths that unfinished handlers have restored (see restore-store.sh), each between newlines.
c3x_find_restored() {
  c3x_restored=$c3x_nl c3x_options=$-
  c3x_find_private_dirs restore
  for c3x_private_dir in $c3x_private_dirs; do
    for c3x_list in "$c3x_private_dir"/*/restored; do [ ! -f "$c3x_list" ] || c3x_restored=$c3x_restored$(cat "$c3x_list")$c3x_nl; done
  done
  case $c3x_options in *f*) set -f ;; esac
}

# c3x_inspect_path PATH
# Prints the line "@PHYSICAL_PATH" if the resolved path differs from PATH, followed by one of the results below.
# path-facts.ts parses the output.
#   a           The path is absent.
#   x           It is a symbolic link that is not followed.
#   !x          It is a link that was followed and is dangling.
#   !u CAUSE    It cannot be inspected. CAUSE may be empty. The next line contains the reason.
#   !TYPEFLAGS  TYPE is d, f, n or o, as for c3x_print_types. The metadata follows in the format $c3x_f_details. For
#               type f, the hash follows if requested, and then an empty line and the content if requested. The flags
#               appear in this order:
#                 l          The path is a symbolic link that was followed.
#                 s          Other users can modify its directory.
#                 e          Only its owner can enter one of the directories above it. Printed for type f only.
#                 r          It is in $c3x_restored. Printed for type f only.
#                 h          Its content must not leave the host.
#                 q          An untrusted user owns it or one of its ancestors in a directory such as /tmp. Printed for type f only.
#                 p          It may be planted, in the sense of refuse-planted-file.sh. Printed for type f only.
#               For type f with the flag s, the rest of the line says who can modify which directory.
# shellcheck disable=SC2030 # The functions that read these variables run in the same subshell.
c3x_inspect_path() (
  c3x_cd_parent "$1" "$c3x_follow"
  c3x_r=$?
  c3x_print_real_path "$1" $c3x_r
  case $c3x_r in
    0) ;;
    2) if [ -n "$c3x_linked" ]; then echo '!x'; else echo a; fi; exit ;;
    *) c3x_print_unreadable; exit ;;
  esac
  p=./$c3x_name c3x_inspected=$1
  if [ -L "$p" ]; then echo x
  elif [ -d "$p" ]; then c3x_describe d
  elif [ -f "$p" ] && [ -r "$p" ]; then
    c3x_reason='changed while it was being read' c3x_cause=edit-conflict
    c3x_with_open_file c3x_describe_fd 2>/dev/null || c3x_print_unreadable
  elif [ -f "$p" ]; then c3x_describe n
  elif [ -e "$p" ]; then c3x_describe o
  elif [ -n "$c3x_linked" ]; then echo '!x'
  elif ! [ -x . ]; then c3x_reason='is in a directory that the user cannot access' c3x_cause=search-denied; c3x_print_unreadable
  else echo a; fi
)

# c3x_print_real_path PATH STATUS
# Prints the "@PHYSICAL_PATH" line, unless that path equals PATH or contains a newline. STATUS is the exit status of
# c3x_cd_parent.
c3x_print_real_path() {
  case $2 in
    0) [ "$c3x_name" = . ] && c3x_p=$c3x_reached || c3x_p=$c3x_reached/$c3x_name ;;
    2) c3x_p=$c3x_reached/${c3x_rest%/}/$c3x_name ;;
    *) return ;;
  esac
  case $c3x_p in "$1" | *"$c3x_nl"*) ;; *) printf '@%s\n' "$c3x_p" ;; esac
}

# c3x_print_unreadable
# Reports that the path cannot be inspected. Prints "!u" and the error code, then the error message on the next line.
# shellcheck disable=SC2031 # This function runs in the same subshell that sets these variables.
c3x_print_unreadable() { echo "!u $c3x_cause"; printf %s "$c3x_reason" | tr '\n' ' '; echo; }

# c3x_describe TYPE
# Prints the type, mode, owner and size of the path $p without opening it.
# shellcheck disable=SC2031 # This function runs in the same subshell that sets these variables.
c3x_describe() {
  c3x_reason='changed while it was being read'
  if r=$(c3x_stat "$c3x_f_details" "$p"); then
    printf '%s\n' "!$1${c3x_linked:+l}${c3x_shared:+s}" "$r"
  else
    c3x_print_unreadable
  fi
}

# c3x_describe_fd
# Prints the metadata of the file that is open on descriptor 5, plus its hash and content if requested. Fails without
# output if stat(1) or hashing fails.
# shellcheck disable=SC2031 # This function runs in the same subshell that sets these variables.
c3x_describe_fd() {
  r=$(c3x_stat_fd) || return
  # shellcheck disable=SC2086 # The stat output is deliberately split into arguments. The seventh is the UID, and the ninth the size.
  set -- $r
  c3x_is_fd_safe_to touch "$@" || { c3x_print_unreadable; return; }
  if c3x_is_safe_to read "$1" "$2" "$3" "$4"; then
    # Looking up the name would cost a process for every file in a user's directory.
    h="" c3x_explanation=${c3x_grants# }
    c3x_explanation="${c3x_explanation%% *} can modify $c3x_granted_at"
  else h=h; fi
  c3x_explanation=${c3x_explanation%%"$c3x_nl"*}
  case $c3x_restored in *"$c3x_nl$c3x_reached/$c3x_name$c3x_nl"*) c3x_flag=r ;; *) c3x_flag= ;; esac
  c3x_squatted=
  if [ -n "$c3x_squatters" ] || c3x_is_squatter "$7" "$c3x_owner" "$c3x_directory_mode"; then c3x_squatted=q
  elif [ "$c3x_writer_uid" = '*' ] && ! c3x_is_trusted "$7" && c3x_is_protected "$c3x_owner"; then c3x_squatted=p; fi
  # Warn the controller that hashing may be slow if the file is 10 MB or larger (eight digits). See slow-command-signal.ts.
  case $c3x_hashes$9 in
    y????????*) ! command -v conn3x_slow >/dev/null || conn3x_slow; c3x_hash_if_useful "$9" <&5 && s=$c3x_hash ;;
    y*) s=$(c3x_sha256 <&5) ;;
  esac || return
  printf '%s\n' "!f${c3x_linked:+l}${c3x_shared:+s}${c3x_enclosed:+e}$c3x_flag$h$c3x_squatted${c3x_shared:+ $c3x_explanation}" "${r#* * * * * }"
  [ "$c3x_hashes" = n ] || echo "${s%%[ *]*}"
  # Read one byte more than the expected size, so that the controller can detect a file that has grown.
  if [ -z "$h" ] && [ "$9" -le "${c3x_print_up_to:--1}" ]; then echo; head -c $(($9 + 1)) <&5; fi
}
