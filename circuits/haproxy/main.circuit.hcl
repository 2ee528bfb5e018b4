circuit "haproxy" {
  step "supported" {
    assert {
      condition = host.facts.os.family == "debian"
      message   = "This module only supports Debian and Debian-based distributions."
    }
  }

  step "package" {
    package {
      name = "haproxy"
    }
  }

  step "command" {
    file {
      path    = "/usr/local/sbin/haproxy-server"
      content = local.server_command
      owner   = "root"
      mode    = "0755"
    }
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

  step "service" {
    service {
      name    = "haproxy"
      running = true
      enabled = true
    }
    on_remove = "delete"
  }

  handler "reload" {
    expose = true

    service {
      name   = "haproxy"
      action = "reload"
    }

    # Check each port, because a reload reports success even if another program is using the port.
    dynamic "verify" {
      for_each = var.services
      content {
        wait_for {
          command = "ss -Hltnp sport = :${verify.value.port} | grep -q haproxy || { echo 'HAProxy is not listening on port ${verify.value.port}. Check whether another program uses it.' >&2; exit 1; }"
          timeout = 30
        }
      }
    }
  }
}

output "ports" {
  description = "The TCP ports that HAProxy listens on."
  value       = toset([for service in var.services : service.port])
}
