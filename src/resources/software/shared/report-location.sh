# Reports unsafe directory paths at plan time, so that they do not fail only during the apply. Needs safe-walk.sh and
# sections.sh.

# c3x_report_location DIR
# Checks the existing part of the path, and writes the sections "refused" (the reason) and "cause" if it cannot be entered.
c3x_report_location() (
  c3x_cd "$1"
  case $? in 0) exit ;; 2) c3x_cd_physical "$c3x_reached" && exit ;; esac
  c3x_section refused "$c3x_reason"
  c3x_section cause "$c3x_cause"
)
