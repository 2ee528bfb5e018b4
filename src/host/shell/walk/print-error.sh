# Reports a refused path on standard error. Needs safe-walk.sh.

# c3x_print_error SUBJECT REASON
# Prints both arguments on one line. If the last walk has set $c3x_cause, the cause line of diagnostics/failure-cause.ts follows.
c3x_print_error() {
  printf '%s %s\n' "$1" "$2"
  [ -z "$c3x_cause" ] || printf '\036cause=%s\n' "$c3x_cause"
} >&2
