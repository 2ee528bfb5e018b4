# Reads the store for `conn3x copies`. Needs copy-store.sh and send-files.sh.

# c3x_list_copies
# Prints the path of each complete copy on one line, followed by its description and a NUL byte.
c3x_list_copies() {
  c3x_find_copy_stores
  for c3x_store in $c3x_private_dirs; do
    for c3x_info in "$c3x_store"/*.info; do
      [ -f "${c3x_info%.info}" ] || continue
      printf '%s\n' "${c3x_info%.info}"
      # A store can have thousands of copies, so no program is started for each.
      while IFS= read -r c3x_line; do printf '%s\n' "$c3x_line"; done <"$c3x_info"
      printf '\000'
    done
  done
}

# c3x_send_copy TOKEN FILE
# Sends the content of the copy FILE, which is STORE/ID, as c3x_send_files would send a file named /ID.
c3x_send_copy() {
  c3x_send_token=$1
  exec 2>/dev/null
  c3x_send_marker "/${2##*/}" file
  if c3x_print_copy "$2"; then c3x_send_marker '' end; else c3x_send_marker '' failed; fi
  c3x_send_marker '' 'done'
}
