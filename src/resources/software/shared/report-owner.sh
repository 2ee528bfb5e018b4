# Reports the owner of a directory in a query. Needs sections.sh.

# c3x_report_owner DIR USER
# Writes the section "owner": USER if that account owns DIR, and otherwise "NAME (UID)". Writes nothing if USER is empty.
c3x_report_owner() {
  [ -n "$2" ] || return 0
  if [ -n "$(find "$1/." -prune -user "$2" 2>/dev/null)" ]; then c3x_section owner "$2"
  else c3x_section owner "$(stat -c '%U (%u)' -- "$1/.")"; fi
}
