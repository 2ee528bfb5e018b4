# Lets a plan detect that the apply will refuse the path to a directory. Needs go.sh and sections.sh.

# c3x_report_location DIR
# Checks the existing part of the path, and writes the section "refused" with the reason if it cannot be entered.
c3x_report_location() (
  c3x_cd "$1"
  case $? in 0) exit ;; 2) c3x_cd_physical "$c3x_reached" && exit ;; esac
  c3x_section refused "$c3x_reason"
)
