# Reads a file in the home directory of a user. Needs the section functions and print-text-file.sh.

# c3x_print_home_file USER PATH
# Prints the section "located" with UID:GID:FULL_PATH, and the file. PATH starts with a slash and is relative to the home.
# If the home is not a directory, it prints "missing" with the home, which is empty if the user does not exist (status 2 of
# getent(1), or no getent). It prints "failed" if the lookup failed. Sets $c3x_entry to the user's entry from the UID on, and $c3x_home.
c3x_print_home_file() {
  c3x_entry=
  while IFS= read -r c3x_line || [ -n "$c3x_line" ]; do
    case $c3x_line in "$1":*) c3x_entry=$c3x_line; break ;; esac
  done </etc/passwd
  [ -n "$c3x_entry" ] || c3x_entry=$(getent passwd "$1" 2>/dev/null)
  case $? in 0 | 2 | 127) ;; *) c3x_section failed; return ;; esac
  c3x_entry=${c3x_entry#*:*:} c3x_home=${c3x_entry%:*}
  c3x_home=${c3x_home##*:}
  [ -d "$c3x_home" ] || { c3x_section missing "$c3x_home"; return; }
  c3x_section located "${c3x_entry%:*:*:*}:${c3x_home%/}$2"
  c3x_print_text_file "${c3x_home%/}$2" y
}
