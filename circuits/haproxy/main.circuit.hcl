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
  }
}

output "ports" {
  description = "The TCP ports that HAProxy listens on."
  value       = toset([for service in var.services : service.port])
}
