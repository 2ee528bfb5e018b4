# Reports the owner of a directory, so that the plan can compare it with the configured owner. Needs sections.sh.

# c3x_report_owner DIR USER
# Prints USER if that account owns DIR, and otherwise prints the actual owner as "NAME (UID)". Does nothing if USER is
# empty.
c3x_report_owner() {
  [ -n "$2" ] || return 0
  if [ -n "$(find "$1/." -prune -user "$2" 2>/dev/null)" ]; then c3x_section owner "$2"
  else c3x_section owner "$(stat -c '%U (%u)' -- "$1/.")"; fi
}
