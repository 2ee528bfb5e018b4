circuit "nginx" {
  step "supported" {
    assert {
      condition = host.facts.os.family == "debian"
      message   = "This module only supports Debian and Debian-based distributions."
    }
  }

  step "package" {
    package {
      name = var.package
    }
  }

  # All sites share one file because nginx can only validate a complete configuration. This allows the new file to be
  # validated before it is installed.
  step "config" {
    file {
      path     = "/etc/nginx/nginx.conf"
      content  = local.config
      owner    = "root"
      mode     = "0644"
      validate = "nginx -t -q -c %s"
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
    expose = true

    service {
      name   = "nginx"
      action = "reload"
    }

    # Check each port, because a reload reports success even if another program is using the port. Count the
    # sockets, because nginx holds those that it could bind for a few seconds before it abandons the reload.
    dynamic "verify" {
      for_each = local.ports
      content {
        wait_for {
          command = "[ $(ss -Hltnp sport = :${verify.value} | grep -c nginx) -ge ${length(local.addresses)} ] || { echo 'nginx is not listening on port ${verify.value}. Check whether another program uses it.' >&2; exit 1; }"
          timeout = 30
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
