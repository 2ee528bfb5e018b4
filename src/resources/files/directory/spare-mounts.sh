# Appends find(1) tests to "$@" that exclude the mount points below the working directory $d, and sets $v to the device
# number of $d.
# Requires safe-walk.sh and mounts.sh. IFS must be a newline, and globbing must be off.

if [ -L /proc/self ]; then
  [ -r /proc/self/mountinfo ] || { echo 'cannot check for mount points: /proc/self/mountinfo is not readable' >&2; exit 1; }
  for m in $(c3x_print_mounts "$d"); do
    [ "$m" != "$d" ] || continue
    m=./$(printf '%s\n' "${m#"$d"/}" | sed 's/[][*?\\]/\\&/g')
    set -- "$@" ! -path "$m" ! -path "$m/*"
  done
fi
v=$(c3x_stat %d .) || exit
