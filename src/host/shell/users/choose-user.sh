# Chooses the user that runs a program on a file or directory, such as Git, pip or a validation command. Needs safe-walk.sh.

# c3x_choose_user UID OWNER DIR START
# Sets $c3x_user to the name of the object's owner, or to the empty string for the effective user.
#   UID         The owner of the object.
#   OWNER       The name or UID that the step gives as the owner. It may be empty.
#   DIR, START  The directory that contains the object, as for c3x_check_ancestors.
# Returns 1 and sets $c3x_reason if the script cannot switch to that user. It also fails if the step does not name that user
# and another untrusted user can replace the object, and so choose who runs the program.
c3x_choose_user() {
  c3x_user="" c3x_cause=
  [ "$1" != "$c3x_euid" ] || return 0
  c3x_user=$(c3x_print_account passwd "$1")
  c3x_user=${c3x_user%%:*} c3x_reason="belongs to UID $1, which has no user account"
  [ -n "$c3x_user" ] || return 1
  c3x_reason="belongs to $c3x_user, and only root can run commands as another user. Set become in the ssh settings"
  [ "$c3x_euid" = 0 ] || return 1
  c3x_find_id passwd "$2"
  [ "$c3x_id" != " $1" ] || return 0
  c3x_reason=$(
    c3x_trust "$1"
    c3x_check_ancestors "$3" "$4" "$1" || { printf %s "$c3x_reason"; exit 1; }
    [ -n "$c3x_shared" ] || exit 0
    printf %s "belongs to $c3x_user, whom the step does not name as the owner, and $(c3x_explain_writers)"
    exit 1
  ) || { c3x_cause=unsafe-path; return 1; }
}
