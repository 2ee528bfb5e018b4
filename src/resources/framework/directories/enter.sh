# Enters a directory that a step manages. Requires safe-walk.sh and c3x_refuse.

# c3x_cd_entry
# Changes into "./$c3x_name", or calls c3x_refuse if it is not a directory. Call c3x_cd_parent first. $PWD is verified
# afterwards, in case another process has just replaced the directory with a symbolic link.
c3x_cd_entry() {
  [ "$c3x_name" != . ] || return 0
  if [ -d "./$c3x_name" ] && ! [ -L "./$c3x_name" ] && cd -P -- "./$c3x_name" && [ "$PWD" = "$c3x_reached/$c3x_name" ]; then :
  else c3x_refuse 'is no longer a directory'; fi
}
