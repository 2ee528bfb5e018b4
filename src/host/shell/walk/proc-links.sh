# Lets safe-walk.sh resolve paths in /proc, for scripts that only read.

# c3x_adapt_readlink
# Defines a function that replaces "readlink ./NAME" in c3x_read_link until "unset -f readlink".
# /proc/self, which /proc/mounts points into, would otherwise name the readlink process.
# The links of a process are refused, because their text can name another file: /proc/PID/root reads "/" for a container.
c3x_adapt_readlink() {
  # shellcheck disable=SC2317 # c3x_read_link calls the function.
  readlink() {
    case $PWD/${1#./} in
      /proc/self) echo "$$" ;;
      /proc/[0-9]*) return 1 ;;
      *) command readlink "$1" ;;
    esac
  }
}
