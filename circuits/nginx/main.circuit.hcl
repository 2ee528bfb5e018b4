circuit "nginx" {
  locals {
    # The release of a new machine is unknown in the plan and would hide the file, so it is only used if it matters.
    rejects_handshakes = nonsensitive(strcontains(local.config, local.reject_handshake)) ? coalesce(
      var.reject_handshakes,
      !contains(["bullseye", "focal", "jammy"], host.facts.os.codename),
    ) : true
  }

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

  # The stock configuration listens on all addresses.
  step "package" {
    package {
      name           = var.package
      start_services = false
    }
  }

  step "health_client" {
    for_each = toset(length(var.health_urls) > 0 ? ["curl"] : [])
    package {
      name = each.key
    }
  }

  # All sites share one file because nginx can only validate a complete configuration. This allows the new file to be
  # validated before it is installed.
  step "config" {
    file {
      path          = "/etc/nginx/nginx.conf"
      content       = local.rejects_handshakes ? local.config : replace(local.config, local.reject_handshake, "")
      owner         = "root"
      default_mode  = "0644"
      private_group = "root"
      validate      = "nginx -t -q -c %s"
    }
    notify = [handler.reload]
  }

  step "service" {
    service {
      name    = "nginx"
      running = true
      enabled = true
    }
    on_remove = "delete"
  }

  handler "reload" {
    expose             = true
    restore_on_failure = true

    service {
      name   = "nginx"
      action = "reload"
    }

    # The calling circuit can notify this handler about certificates and files in conf.d.
    check {
      command {
        run = "nginx -t -q"
      }
    }

    # A reload reports success even if another program is using a port. Each IP version is checked, because nginx holds
    # the sockets that it could bind for a few seconds before it abandons the reload.
    dynamic "verify" {
      for_each = setproduct(local.ports, var.ipv6 ? [4, 6] : [4])
      content {
        wait_for {
          port       = verify.value[0]
          ip_version = verify.value[1]
          process    = "nginx"
          timeout    = 10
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
            curl -q -fsSL --globoff --insecure --noproxy '*' --connect-to ::127.0.0.1: -o /dev/null '${verify.value}'
          EOT
          timeout = 10
        }
      }
    }
  }
}

output "ports" {
  description = "The TCP ports that nginx listens on."
  value       = local.ports
}

output "revision" {
  description = "A value that changes whenever nginx is reloaded, keyed by host."
  value       = { for name, reload in conn3x_service_action.nginx__reload : name => reload.revision }
}
