locals {
  addresses = [for address in distinct([for service in var.services : trim(service.listen, "[]")]) : address if can(cidrhost("${address}/32", 0)) && !can(regex("^(127\\.|0\\.0\\.0\\.0$|::1?$)", address))]
}

circuit "haproxy" {
  step "supported" {
    assert {
      condition = true
    }
    lifecycle {
      precondition {
        condition     = host.facts.os.family == "debian"
        error_message = "This module only supports Debian and Debian-based distributions."
      }
    }
  }

  step "existing" {
    when = !var.replace_existing
    query {
      run           = <<-EOT
        ! grep -qs 'Managed by Conn3x' /etc/haproxy/haproxy.cfg && [ -e /etc/haproxy/haproxy.cfg ] || exit 0
        systemctl is-active --quiet haproxy || systemctl is-enabled --quiet haproxy 2>/dev/null || exit 0
        awk -v declared=' ${join(" ", [for name, service in var.services : "${name} ${name}:${service.port}"])} ' '
          /^[ \t]*(global|defaults|backend|frontend|listen|peers)([ \t]|$)/ { type = $1; name = $2; is_declared = index(declared, " " name " ") }
          $1 ~ /^(frontend|listen)$/ && !is_declared { print type, name }
          $1 == "bind" && is_declared {
            for (i = split($2, addresses, ","); i > 0; i--) {
              port = addresses[i]; sub(/.*:/, "", port)
              if (!index(declared, " " name ":" port " ")) print type, name, "on", addresses[i]
            }
          }' /etc/haproxy/haproxy.cfg
      EOT
      known_in_plan = true
    }
    lifecycle {
      postcondition {
        condition     = self.skipped || self.stdout == ""
        error_message = "HAProxy would stop serving these sections of /etc/haproxy/haproxy.cfg. Add each to services with its name and port, or set replace_existing = true.\n${self.skipped ? "" : self.stdout}"
      }
    }
  }

  step "package" {
    package {
      name = "haproxy"
    }
  }

  step "health_client" {
    for_each = toset(length(var.health_urls) > 0 ? ["curl"] : [])
    package {
      name = each.key
    }
  }

  step "command" {
    file {
      path          = "/usr/local/sbin/haproxy-server"
      content       = local.server_command
      owner         = "root"
      default_mode  = "0755"
      private_group = "root"
    }
  }

  step "tls" {
    for_each = local.links
    link {
      path   = "${local.link_directory}/${each.key}"
      target = each.value
    }
    notify = [handler.reload]
  }

  step "config" {
    file {
      path     = "/etc/haproxy/haproxy.cfg"
      content  = local.config
      owner    = "root"
      mode     = "0640"
      validate = "haproxy -c -f %s"
    }
    notify = [handler.reload]
  }

  # HAProxy fails if it starts before the address of a tunnel or a bridge exists. With ip_nonlocal_bind it does not, and a
  # standby must not wait for a floating address. The + lifts the unit's sandbox.
  step "wait_at_boot" {
    when = length(local.addresses) > 0
    systemd_unit {
      name    = "haproxy.service"
      drop_in = "addresses"
      content = <<-EOT
        [Service]
        ${join("\n", formatlist("ExecStartPre=-+timeout 60 sh -c 'until grep -qs 1 /proc/sys/net/ipv%d/ip_nonlocal_bind || ip -o address show to %s -tentative | grep -q .; do sleep 1; done'", [for address in local.addresses : strcontains(address, ":") ? 6 : 4], local.addresses))}
      EOT
    }
  }

  step "service" {
    service {
      name    = "haproxy"
      running = true
      enabled = true
    }
    on_remove = "delete"
  }

  handler "reload" {
    expose             = true
    restore_on_failure = true

    service {
      name   = "haproxy"
      action = "reload"
    }

    # The calling circuit can notify this handler about certificates and other files that the configuration refers to.
    check {
      command {
        run = "haproxy -c -f /etc/haproxy/haproxy.cfg"
      }
    }

    # A reload reports success even if another program is using a port.
    dynamic "verify" {
      for_each = var.services
      content {
        wait_for {
          port    = verify.value.port
          process = "haproxy"
          timeout = 10
        }
      }
    }

    # The previous process answers for a moment after a reload.
    verify {
      command { run = "sleep 1" }
    }

    # The name in a URL only selects the site, because DNS may point to another host. The certificate may be from a
    # private authority, or a placeholder until the first one is issued.
    dynamic "verify" {
      for_each = var.health_urls
      content {
        wait_for {
          command = <<-EOT
            printf '%s: ' '${verify.value}' >&2
            curl -q -fsSL --globoff --insecure --noproxy '*' ${local.health_routes} --connect-to ::127.0.0.1: -o /dev/null '${verify.value}'
          EOT
          timeout = 10
        }
      }
    }

    dynamic "verify" {
      for_each = local.has_working_server
      content {
        only_if_before = verify.value
        wait_for {
          command = <<-EOT
            ! ${verify.value} || exit 0
            /usr/local/sbin/haproxy-server status | grep '^${verify.key}/' >&2
            echo "The service ${verify.key} worked before the reload, and now no server passes its health check. Correct servers, check_path or check_host, or keep a working server until the new ones are up. To take the service down, give each server the option disabled." >&2
            exit 1
          EOT
          timeout = 5 + local.check_seconds[verify.key]
        }
      }
    }
  }

  step "servers" {
    depends_on = [handler.reload]
    query {
      run     = local.list_failing_services
      warning = "Health checks are failing. Start the servers, or correct check_path. If a server has several sites or uses TLS, set check_host to the site's name. These services are affected:"
    }
  }
}

output "ports" {
  description = "The TCP ports that HAProxy listens on."
  value       = toset([for service in var.services : service.port])
}
