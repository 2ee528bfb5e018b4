# Configures nginx on several hosts. nginx must already be installed and running on them.

variable "hosts" {
  description = "The hosts, keyed by name. Each value is an address, or an object with an address and additional settings."
  type        = any
  default = {
    web1 = "192.0.2.5"
    web2 = { address = "192.0.2.6", port = 2222, vars = { role = "canary" } }
  }
}

variable "user" {
  description = "The SSH user. This user must have passwordless sudo access."
  type        = string
  default     = "deploy"
}

variable "workers" {
  description = "The number of nginx worker processes."
  type        = number
  default     = 4
}

circuit "web" {
  hosts = var.hosts

  ssh {
    user   = var.user
    become = true
  }

  step "site" {
    directory {
      path = "/srv/site"
      mode = "0755"
    }
  }

  step "page" {
    file {
      path    = "/srv/site/index.html"
      content = "<h1>${host.name}</h1>\n"
    }
  }

  step "config" {
    file {
      path    = "/etc/nginx/nginx.conf"
      content = templatefile("${path.module}/nginx.conf.tftpl", { workers = var.workers, host = host.name })
      mode    = "0644"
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

output "hosts" {
  description = "The names of the configured hosts."
  value       = keys(var.hosts)
}
