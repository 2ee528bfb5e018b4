# Prints /etc/fstab, the sources in it that do not exist, and the report of findmnt. Needs inspect.sh. If $c3x_root is set,
# the file is read below that directory, because the devices and mounts exist only outside a rehearsal.
c3x_table=${c3x_root-}/etc/fstab
c3x_section home "${c3x_home-}"
c3x_print_settings fstab "$c3x_table"
if [ -f "$c3x_table" ]; then
  while read -r c3x_source c3x_rest || [ -n "$c3x_source" ]; do
    case $c3x_source in *\\*) ;; /*) [ -e "$c3x_source" ] || c3x_section missing-source "$c3x_source" ;; esac
  done <"$c3x_table"
  c3x_section findmnt
  findmnt --verify --tab-file "$c3x_table" 2>/dev/null </dev/null
fi
