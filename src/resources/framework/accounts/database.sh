# Reads the users and groups of a host. Requires c3x_section from query-output-sections.ts.

# c3x_print_database DATABASE NAME...
# Prints /etc/passwd or /etc/group, depending on DATABASE. Any NAME that is not in the file, such as an LDAP user, is
# looked up with getent(1) and printed in a separate output section. Ignore the exit status.
c3x_print_database() {
  c3x_file=$1
  shift
  c3x_section "$c3x_file"
  c3x_missing=" $* "
  while IFS= read -r c3x_line || [ -n "$c3x_line" ]; do
    printf '%s\n' "$c3x_line"
    c3x_key=" ${c3x_line%%:*} "
    case $c3x_missing in *"$c3x_key"*) c3x_missing="${c3x_missing%%"$c3x_key"*} ${c3x_missing#*"$c3x_key"}" ;; esac
  done <"/etc/$c3x_file"
  # shellcheck disable=SC2086 # The value is a list of names, which contain no white space.
  set -- $c3x_missing
  if [ $# -gt 0 ]; then c3x_section "other-$c3x_file"; getent "$c3x_file" "$@" 2>/dev/null; fi
}
