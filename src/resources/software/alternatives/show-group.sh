# Reads the administrative files of dpkg's or Red Hat's alternatives. Needs sections.sh.

if [ -d /var/lib/dpkg/alternatives ]; then admin=/var/lib/dpkg/alternatives; else admin=/var/lib/alternatives; fi

# c3x_group NAME
# Prints the file of the group as a section, or the names of all groups if it does not exist. Succeeds only if the generic link
# leads to /etc/alternatives/NAME.
c3x_group() {
  if ! [ -f "$admin/$1" ]; then
    for f in "$admin"/*; do c3x_section name "${f##*/}"; done
    return 1
  fi
  c3x_show_as group "$admin/$1"
  { read -r line; IFS= read -r link; } <"$admin/$1"
  # shellcheck disable=SC3013 # dash, bash and BusyBox have -ef, and POSIX has had it since 2024.
  [ -L "/etc/alternatives/$1" ] && [ "$link" -ef "/etc/alternatives/$1" ] && c3x_section linked
}
