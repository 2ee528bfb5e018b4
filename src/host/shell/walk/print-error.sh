# Prints an error message for a path that is unsafe or inaccessible. Needs safe-walk.sh.

# c3x_print_error SUBJECT REASON
# Prints both arguments on one line. If $c3x_cause is set, it also prints the machine-readable line that
# diagnostics/failure-cause.ts parses.
c3x_print_error() {
  printf '%s %s\n' "$1" "$2"
  [ -z "$c3x_cause" ] || printf '\036cause=%s\n' "$c3x_cause"
} >&2

# c3x_report_unsafe_tool PROGRAM
# Reports that PROGRAM cannot be used in the working directory, because another user could redirect it with a link.
c3x_report_unsafe_tool() { echo "Other users can redirect this host's $1 in $PWD. Install perl in an earlier step." >&2; }
