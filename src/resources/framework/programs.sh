# Checks whether programs are installed on a host.

# c3x_fail LINE...
# Prints the lines to standard error and exits with 1.
c3x_fail() { printf '%s\n' "$@" >&2; exit 1; }

# c3x_has PROGRAM
# Succeeds if PROGRAM is installed.
c3x_has() { command -v "$1" >/dev/null 2>&1; }

# c3x_need PROGRAM
# Exits with an error message if PROGRAM is not installed.
c3x_need() { c3x_has "$1" || c3x_fail "$1 is not installed: install it in an earlier step"; }
