# Detects unsafe directory paths at plan time, so that the error appears before the apply. Needs safe-walk.sh and
# sections.sh.

# c3x_report_location DIR
# Checks that DIR, or its nearest existing ancestor, can be entered safely. If not, it prints the error message and the
# error code in the output sections "refused" and "cause".
c3x_report_location() (
  c3x_cd "$1"
  case $? in 0) exit ;; 2) c3x_cd_physical "$c3x_reached" && exit ;; esac
  c3x_section refused "$c3x_reason"
  c3x_section cause "$c3x_cause"
)
