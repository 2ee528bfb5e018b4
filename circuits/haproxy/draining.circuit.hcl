locals {
  # Sections 9.1 and 9.3 of https://docs.haproxy.org/2.6/management.html describe the socket commands and their output
  # columns.
  server_command = <<-EOT
    #!/bin/sh
    # Managed by Conn3x: changes by hand are reverted.
    set -eu
    action=$${1-} server=$${2-} seconds=$${3-60}

    fail() { echo "$*" >&2; exit 1; }

    # Every Debian has this much of Perl, and not socat.
    ask() {
      perl -MIO::Socket::UNIX -e '
        my $socket = IO::Socket::UNIX->new("${local.socket}") or die "HAProxy does not answer: $!\n";
        print $socket "@ARGV\n";
        print grep /./, <$socket>' "$@"
    }

    status() { ask show stat -1 4 -1 | awk -F, 'NR > 1 && $1 != "acme-challenge" { print $1 "/" $2, $5, $18 }'; }
    is_idle() { status | cut -d' ' -f1,2 | grep -qxF "$server 0"; }
    is_up() { status | cut -d' ' -f1,3- | grep -qxF "$server UP"; }
    is_saved() { grep -s . ${local.state_file} | awk '{ print $2 "/" $4 }' | grep -qxF "$server"; }
    process() { ask show info | grep ^Pid:; }
    mkdir -p -m 700 ${local.run_directory}
    saved_by=${local.run_directory}/saved-by.$(printf %s "$server" | tr / .)

    # A server can be spared if it gets no requests, or if another one is fully up. A status such as "UP 1/3" means that
    # a server gets requests, but is failing or has not been checked since a reload.
    lock_if_spare() {
      flock 9
      servers=$(status | cut -d' ' -f1,3- | grep .) || fail "HAProxy reports no servers."
      echo "$servers" | cut -d' ' -f1,2 | grep -qxF "$server UP" || return 0
      echo "$servers" | grep -vxF "$server UP" | grep -q "^$${server%/*}/.* UP$" && return
      flock -u 9
      return 1
    }

    # Servers that are out of service are saved, or a reload would put them back.
    set_state() (
      # Conn3x sets the variable when the server is removed or destroyed, in which case it may be the last one.
      if [ "$1" = drain ] && [ "$${CONN3X_MAINTENANCE-}" != removal ]; then
        # Health checks lag behind, so the last server that is up may already be broken.
        wait_until lock_if_spare "is the last server that is up. It was not drained. First return another server to service: start or repair its host, and apply a working release with -limit and the name of that host."
      else
        flock 9
      fi
      refusal=$(ask set server "$server" state "$1")
      [ -z "$refusal" ] || fail "$server: $refusal"
      is_saved || process >"$saved_by"
      ask show servers state | awk 'NR <= 2 || $7 != 0' >${local.state_file}.new
      mv ${local.state_file}.new ${local.state_file}
    ) 9>${local.run_directory}/lock

    # A process that has read a saved server keeps its saved port, whatever the configuration says:
    # https://github.com/haproxy/haproxy/issues/2103. Only one that starts without it takes the configured one.
    forget_saved() (
      flock 9
      old=$(process)
      is_saved && ! grep -qsxF "$old" "$saved_by" || return 0
      awk -v server="$server" '$2 "/" $4 != server' ${local.state_file} >${local.state_file}.new
      mv ${local.state_file}.new ${local.state_file}
      systemctl reload haproxy
      is_reloaded() { process | grep -qvxF "$old"; }
      wait_until is_reloaded "needs a reload, which HAProxy has not done."
    ) 9>${local.run_directory}/lock

    wait_until() {
      until "$1"; do
        [ $((seconds -= 1)) -ge 0 ] || fail "$server $2"
        sleep 1
      done
    }

    case $action:$server in
      status:) ask show info >/dev/null; status ;;
      drain:*/*) set_state drain; wait_until is_idle "still has connections."; set_state maint ;;
      ready:*/*) forget_saved; set_state ready; wait_until is_up "does not pass its health check." ;;
      *) fail "usage: haproxy-server status | drain SERVICE/SERVER [SECONDS] | ready SERVICE/SERVER [SECONDS]" ;;
    esac
  EOT
}
