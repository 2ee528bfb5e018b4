# Lists mount points. A bind mount can be on the same device as its parent directory, so only the kernel's mount table
# reveals it.

# c3x_print_mounts DIR
# Prints the mount points at or below DIR, one per line. DIR must not contain symlinks or end with a slash.
# The paths come from the fifth field of /proc/self/mountinfo, which encodes whitespace and backslashes as octal
# escapes (proc_pid_mountinfo(5)). The function fails if that file cannot be read.
c3x_print_mounts() {
  while IFS=' ' read -r _ _ _ _ m _; do
    case $m in
      *\\*) m=$(printf '%b.' "$(printf '%s\n' "$m" | sed 's/\\\([0-7][0-7][0-7]\)/\\0\1/g')"); m=${m%.} ;;
    esac
    case $m in "$1" | "$1"/*) printf '%s\n' "$m" ;; esac
  done </proc/self/mountinfo
}
