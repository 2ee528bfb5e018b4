variable "sites" {
  description = "The sites to serve, keyed by name. Each site is served from /srv/NAME."
  type        = map(object({ port = number, index = optional(string, "index.html") }))
}

circuit "nginx" {
  step "package" {
    package {
      name = "nginx-light"
    }
  }

  step "running" {
    service {
      name    = "nginx"
      running = true
      enabled = true
    }
  }

  step "root" {
    for_each = var.sites
    directory {
      path = "/srv/${each.key}"
    }
  }

  step "page" {
    for_each = var.sites
    file {
      path    = "/srv/${each.key}/index.html"
      content = "<h1>${each.key} on ${host.name}</h1>\n"
    }
  }

  step "site" {
    for_each = var.sites
    file {
      path    = "/etc/nginx/sites-enabled/${each.key}"
      content = templatefile("${path.module}/site.tftpl", { name = each.key, site = each.value })
    }
    notify = [handler.reload]
  }

  handler "reload" {
    service {
      name   = "nginx"
      action = "reload"
    }
  }
}

output "reload" {
  description = "A value that changes whenever nginx is reloaded, keyed by host."
  value       = { for name, reload in conn3x_service_action.nginx__reload : name => reload.revision }
}
