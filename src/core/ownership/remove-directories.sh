# Removes the empty directories that Conn3x created. Needs safe-walk.sh.

# c3x_is_packaged DIR
# Succeeds if an installed package contains DIR. On hosts with a merged /usr, dpkg may list DIR without that prefix.
c3x_is_packaged() {
  if [ -d /var/lib/dpkg/info ]; then grep -qsxF -e "$1" -e "${1#/usr}" /var/lib/dpkg/info/*.list
  elif [ -f /lib/apk/db/installed ]; then grep -qsxF -e "F:${1#/}" /lib/apk/db/installed
  else rpm -qf -- "$1" >/dev/null 2>&1; fi
}

# c3x_remove_directory DIR
# Removes DIR if it is empty, and always succeeds. DIR is a physical path, so nothing is removed if any of its
# components has become a symbolic link. A directory that a package has claimed since its creation is kept, because
# programs such as mysqld do not start without their drop-in directory.
c3x_remove_directory() {
  c3x_cd_physical "$1" && c3x_is_empty && ! c3x_is_packaged "$1" && c3x_cd_physical "${1%/*}" && rmdir -- "./${1##*/}"
  cd / || :
} 2>/dev/null
