# Sends files to the controller for `conn3x fetch`. It needs no program other than cat, id and ls.
#
# Each entry is printed as its path, followed by a marker: the random $c3x_send_token, a label and a newline. The marker
# "file" is followed by the content, and then by the marker "end" or "failed". Markers are used instead of sizes, because
# a log can grow or shrink while it is read, and files in /proc report a size of zero.

# c3x_send_marker TEXT LABEL
# Prints TEXT and a marker. It exits if the controller has stopped reading.
c3x_send_marker() {
  printf '%s%s-%s\n' "$1" "$c3x_send_token" "$2" || exit
}

# c3x_send_entry PATH
# Sends a regular file or a directory with its content, and reports anything else. It follows PATH if it is a link.
c3x_send_entry() {
  if [ -f "$1" ] && [ -r "$1" ]; then
    c3x_send_marker "$1" file
    if cat -- "$1"; then c3x_send_marker '' end; else c3x_send_marker '' failed; fi
  elif [ -d "$1" ] && [ -r "$1" ] && [ -x "$1" ]; then
    c3x_send_marker "$1" directory
    c3x_send_children "${1%/}"
  elif [ -f "$1" ] || [ -d "$1" ]; then
    c3x_send_marker "$1" denied
  elif [ -e "$1" ]; then
    c3x_send_marker "$1" special
  else
    case $(ls -dL -- "$1" 2>&1) in
      *': Permission denied') c3x_send_marker "$1" denied ;;
      *': No such file or directory' | *': Not a directory') c3x_send_marker "$1" missing ;;
      *) c3x_send_marker "$1" unreadable ;;
    esac
  fi
}

# c3x_send_children DIRECTORY
# Sends the entries of a directory without following links. DIRECTORY is empty for the root directory.
c3x_send_children() {
  for c3x_send_path in "$1"/* "$1"/.[!.]* "$1"/..?*; do
    # A pattern that matches nothing stays as it is.
    case ${c3x_send_path#"$1"/} in
      '*' | '.[!.]*' | '..?*') [ -e "$c3x_send_path" ] || [ -L "$c3x_send_path" ] || continue ;;
    esac
    if [ -L "$c3x_send_path" ]; then
      c3x_send_marker "$c3x_send_path" link
    else
      c3x_send_entry "$c3x_send_path"
    fi
  done
}

# c3x_send_match PATH
# Sends an entry that the user has asked for. A link is followed only if it belongs to root or to the current user,
# because another user could otherwise choose which of root's files is copied.
c3x_send_match() {
  # shellcheck disable=SC2012 # Only the owner is read, which precedes the name.
  if [ -L "$1" ] && ! ls -ldn -- "$1" | {
    IFS=' ' read -r _ _ c3x_send_owner _
    [ "$c3x_send_owner" = 0 ] || [ "$c3x_send_owner" = "$(id -u)" ]
  }; then
    c3x_send_marker "$1" link
  else
    c3x_send_entry "$1"
  fi
}

# c3x_send_files TOKEN PATTERN
# Sends the entry whose path is PATTERN or, if there is none, every entry that matches PATTERN. The last marker is "done".
c3x_send_files() {
  c3x_send_token=$1
  # On a terminal, error messages would become part of the content.
  exec 2>/dev/null
  if [ -e "$2" ]; then
    c3x_send_match "$2"
  else
    IFS=
    for c3x_send_match in $2; do
      # In some shells, .* matches the entries . and .. of every directory.
      case $c3x_send_match/ in */./* | */../*) continue ;; esac
      c3x_send_match "$c3x_send_match"
    done
  fi
  c3x_send_marker '' 'done'
}
