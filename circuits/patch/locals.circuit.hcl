locals {
  # Shell functions for the services that needrestart would restart.
  restart_functions = <<-SH
    # Prints the name and the restart hook, if there is one, of each service.
    # The batch mode also lists the services that needrestart excludes, so this reads the first section of the ordinary
    # report. Without -v, a host's configuration could suppress the headings.
    list_outdated() (
      set -f
      report=$(LC_ALL=C needrestart -v -l -m a -r l </dev/null 2>/dev/null) || exit
      printf '%s\n' "$report" | awk '
        /^[^ ]/ { listing = /^Services to be restarted:/ }
        listing && /^ systemctl restart / { print $3 }
        listing && /^ \// { print parts[split($1, parts, "/")], $1 }
      ' | while read -r name hook; do
        for pattern in ${join(" ", var.restart_exclude)}; do
          case $name in $pattern | $pattern.service) continue 2 ;; esac
        done
        # A stopped service may have left processes behind, and a job that is still starting must not be interrupted.
        case $name in *.service) systemctl is-active --quiet "$name" || continue ;; esac
        printf '%s %s\n' "$name" "$hook"
      done
    )

    # A failure of needrestart counts too, so that restart_outdated reports it.
    has_outdated() {
      ! outdated=$(list_outdated) || [ -n "$outdated" ]
    }

    # Restarts the services and prints their names to standard error. One transaction lets systemd order the restarts.
    restart_outdated() {
      outdated=$(list_outdated) || { echo 'needrestart failed. Run "needrestart -r l" on the host to see why.' >&2; return 1; }
      set --
      status=0
      while read -r name hook; do
        [ -n "$name" ] || continue
        if [ -n "$hook" ]; then "$hook" </dev/null >&2 || status=1; else set -- "$@" "$name"; fi
      done <<END
    $outdated
    END
      [ $# = 0 ] || systemctl try-restart -- "$@" || status=1
      printf '%s\n' "$outdated" | cut -d ' ' -f 1 | paste -s -d ' ' - >&2
      return $status
    }
  SH
}
