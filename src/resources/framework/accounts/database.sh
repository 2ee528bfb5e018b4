# Reads the users and groups of a host. Requires c3x_section from query-output-sections.ts.

# c3x_print_database DATABASE NAME...
# Prints /etc/DATABASE as the section DATABASE, which is "passwd" or "group". Names that are not in the file are looked up with
# getent(1) and printed as the section other-DATABASE. No process is started if all names are local. Ignore the exit status.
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
