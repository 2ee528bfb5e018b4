# Enters a directory that a step manages. Requires safe-walk.sh and c3x_refuse.

# c3x_cd_entry
# Enters "./$c3x_name" after c3x_cd_parent, or calls c3x_refuse if it is not a directory. A symbolic link is refused even if it
# replaces the directory concurrently, because $PWD is verified afterwards.
c3x_cd_entry() {
  [ "$c3x_name" != . ] || return 0
  if [ -d "./$c3x_name" ] && ! [ -L "./$c3x_name" ] && cd -P -- "./$c3x_name" && [ "$PWD" = "$c3x_reached/$c3x_name" ]; then :
  else c3x_refuse 'is no longer a directory'; fi
}
