# Enters a directory that a step manages. Needs go.sh and c3x_refuse.

# c3x_cd_entry
# Enters "./$c3x_name", after c3x_cd_parent. Calls c3x_refuse if that is not a directory. It follows no link, not even one that
# replaces the directory at this moment, because $PWD would then differ.
c3x_cd_entry() {
  [ "$c3x_name" != . ] || return 0
  if [ -d "./$c3x_name" ] && ! [ -L "./$c3x_name" ] && cd -P -- "./$c3x_name" && [ "$PWD" = "$c3x_reached/$c3x_name" ]; then :
  else c3x_refuse 'is no longer a directory'; fi
}
