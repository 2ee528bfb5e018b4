# The scripts that read the results of the health checks. Section 9.1 of https://docs.haproxy.org/2.6/management.html
# lists the columns: 1 is the service, 18 the server's status, 24 the seconds since it changed, 37 the result of the last
# check, and 38 the HTTP status.
locals {
  list_servers = <<-EOT
    list_servers() {
      perl -MIO::Socket::UNIX -e 'my $socket = IO::Socket::UNIX->new("${local.socket}") or exit; print $socket "show stat -1 4 -1\n"; print <$socket>'
    }
  EOT

  # After a reload, a server has a status such as "UP 1/3" until it has been checked.
  has_working_server = { for name, service in var.services : name => (
    "/usr/local/sbin/haproxy-server status | grep -q '^${name}/.* UP$'"
  ) if anytrue([for server in service.servers : !can(regex("\\sdisabled\\b", server))]) }

  # A number without a unit means milliseconds.
  check_seconds = { for name, service in var.services : name => try(
    ceil(regex("^\\d+", service.check_interval) * { "" = 0.001, us = 0.000001, ms = 0.001, s = 1, m = 60 }[regex("[a-z]*$", service.check_interval)]), 60
  ) }

  # A server that refuses connections or returns 5xx may be about to be deployed, so it is only reported after a minute.
  list_failing_services = <<-EOT
    ${local.list_servers}
    for attempt in 1 2 3; do list_servers | cut -d, -f37 | grep -q INI || break; sleep 1; done
    list_servers | awk -F, -v with_path=' ${join(" ", [for name, service in var.services : name if service.check_path != "/" && service.check_host == null])} ' '
      { sub(/^\* /, "", $37) }
      $18 ~ /^UP/ && $38 == 203 && index(with_path, " " $1 " ") { problem[$1] = "the check does not reach a site"; next }
      $18 ~ /^UP|no check/ || $18 ~ /^DOWN/ && $37 ~ /OK/ { works[$1] = 1 }
      $18 ~ /^DOWN/ && ($24 > 60 || $37 !~ /^L4|TOUT/ && $38 !~ /^5/) { problem[$1] = "no server is up, " $37 ($38 ? " " $38 : "") }
      END { for (name in problem) if (!works[name]) print name " (" problem[name] ")" }' | sort | paste -s -d' ' -
  EOT
}
