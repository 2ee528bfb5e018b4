# Reads the records of an application's releases. See release-records.ts for the layout. Needs safe-walk.sh and a function
# c3x_refuse.

# c3x_enter_records PATH CREATE
# Enters the records directory of the application at PATH. A missing directory is created if CREATE is "y", and otherwise the
# status is 2. Fails through c3x_refuse if another user can modify it or one of its parents, because that user could then replace
# a release or forge a record.
c3x_enter_records() {
  c3x_cd "$1/releases/.conn3x"
  case $? in
    1) c3x_refuse "$c3x_reason" ;;
    2)
      [ "$2" = y ] || return 2
      c3x_cd_physical "$c3x_reached" || c3x_refuse "$c3x_reason"
      # A new directory in a sticky directory such as /tmp is safe, and is checked below.
      [ -k . ] || c3x_require_exclusive
      c3x_cd_create "$1/releases/.conn3x" || c3x_refuse "$c3x_reason"
      ;;
  esac
  c3x_require_exclusive
}

# c3x_require_exclusive
# Fails through c3x_refuse if another user can modify the working directory or one of its parents.
c3x_require_exclusive() {
  c3x_check_ancestors "${PWD%/}" || c3x_refuse "$c3x_reason"
  c3x_cause=unsafe-path
  [ -z "$c3x_shared" ] ||
    c3x_refuse "is unsafe, because another user can modify $PWD or one of its parent directories. Choose a directory that only root can write to, such as one in /srv"
  c3x_cause=
}

# c3x_read_current PATH
# Sets $c3x_current to the name of the release that PATH/current leads to, or to an empty string if there is no such link. The
# working directory must be PATH/releases.
c3x_read_current() {
  c3x_current=$(cd -P -- "$1/current" 2>/dev/null && printf %s "$PWD")
  case $c3x_current in
    "$PWD"/*) c3x_current=${c3x_current#"$PWD"/} c3x_current=${c3x_current%%/*} ;;
    *) c3x_current=$(readlink -- "$1/current" || :) c3x_current=${c3x_current%/} c3x_current=${c3x_current##*/} ;;
  esac
}
