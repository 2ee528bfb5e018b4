# Reads the state files of update-alternatives on Debian and Red Hat systems. Needs sections.sh.

if [ -d /var/lib/dpkg/alternatives ]; then admin=/var/lib/dpkg/alternatives; else admin=/var/lib/alternatives; fi

# c3x_occupied PATH...
# Prints each path at which an object other than a symbolic link exists.
c3x_occupied() {
  for f do
    if [ -e "$f" ] && ! [ -L "$f" ]; then c3x_section occupied "$f"; fi
  done
}

# c3x_group NAME
# Prints the state file of the alternatives group NAME, or lists all groups if NAME does not exist. Succeeds only if
# the group's main link, such as /usr/bin/editor, resolves to the same file as /etc/alternatives/NAME.
c3x_group() {
  if ! [ -f "$admin/$1" ]; then
    for f in "$admin"/*; do c3x_section name "${f##*/}"; done
    return 1
  fi
  c3x_show_as group "$admin/$1"
  { read -r line; IFS= read -r link; } <"$admin/$1"
  c3x_occupied "$link"
  # shellcheck disable=SC3013 # The -ef test works in dash, bash and BusyBox, and is part of POSIX.1-2024.
  [ -L "/etc/alternatives/$1" ] && [ "$link" -ef "/etc/alternatives/$1" ] && c3x_section linked
}

# c3x_link_owner NAME LINK
# If the group NAME does not exist yet, prints the name and the state file of the group that LINK belongs to.
c3x_link_owner() {
  if [ -f "$admin/$1" ] || ! [ -L "$2" ]; then return 0; fi
  target=$(readlink -- "$2")
  case $target in /etc/alternatives/*) ;; *) return 0 ;; esac
  c3x_section owner "${target##*/}"
  c3x_show_as owner_group "$admin/${target##*/}"
}
