# Reads a file in a user's home directory. Needs c3x_section and print-text-file.sh.

# c3x_print_home_file USER PATH
# Prints a file from USER's home directory. PATH is relative to the home, with a leading slash. The output has one of
# these sections:
# - "located": UID:GID:FULL_PATH, followed by the file.
# - "missing": the home path, if it is not a directory. It is empty if the user or getent(1) does not exist.
# - "failed": the user lookup failed.
# Also sets $c3x_home, and sets $c3x_entry to the user's passwd fields starting at the UID.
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
  # Each file is read in a subshell, which would otherwise look up the trusted accounts again.
  [ "${c3x_entry%%:*}" = "$c3x_euid" ] || c3x_resolve_accounts
  c3x_print_text_file "${c3x_home%/}$2" y
}
