circuit "apache" {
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
      name           = "apache2"
      start_services = false
    }
  }

  step "health_client" {
    for_each = toset(length(var.health_urls) > 0 ? ["curl"] : [])
    package {
      name = each.key
    }
  }

  # The ports, modules and sites share one file, so that they are validated together before the file is installed, and
  # restored together.
  step "config" {
    file {
      path          = "/etc/apache2/apache2.conf"
      content       = local.config
      owner         = "root"
      default_mode  = "0644"
      private_group = "root"
      validate      = "apache2ctl -t -f %s"
    }
    notify = [handler.reload]
  }

  step "service" {
    service {
      name    = "apache2"
      running = true
      enabled = true
    }
    on_remove = "delete"
  }

  handler "reload" {
    expose             = true
    restore_on_failure = true

    service {
      name   = "apache2"
      action = "reload"
    }

    # The calling circuit can notify this handler about certificates and files in conf-enabled.
    check {
      command {
        run = "apache2ctl -t"
      }
    }

    # A reload reports success before Apache binds its ports and loads its keys, and Apache exits if either fails.
    dynamic "verify" {
      for_each = local.ports
      content {
        wait_for {
          port    = verify.value
          process = "apache2"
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
            curl -q -fsSL --globoff --insecure --noproxy '*' --connect-to ::127.0.0.1: -o /dev/null '${verify.value}'
          EOT
          timeout = 10
        }
      }
    }
  }
}

output "ports" {
  description = "The TCP ports that Apache listens on."
  value       = local.ports
}
