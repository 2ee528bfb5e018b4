variable "hosts" {
  description = "The addresses of the web servers, keyed by name."
  type        = map(string)
  default     = { web1 = "10.0.1.5", web2 = "10.0.1.6", web3 = "10.0.1.7" }
}

variable "balancer" {
  description = "The address of the load balancer."
  type        = string
  default     = "10.0.1.2"
}

variable "user" {
  description = "The SSH user. This user must have passwordless sudo access."
  type        = string
  default     = "deploy"
}

variable "release" {
  description = "The release to deploy."
  type        = string
  default     = "1"
}

locals {
  # The systemd unit of the application. The BusyBox web server is a placeholder for your own application.
  unit = <<-EOT
    [Service]
    ExecStart=/bin/busybox httpd -f -p 8080 -h /srv/shop/${var.release}
    User=www-data
    Restart=on-failure

    [Install]
    WantedBy=multi-user.target
  EOT
}

circuit "balancer" {
  hosts = { balancer = var.balancer }

  ssh {
    user   = var.user
    become = true
  }

  module "haproxy" {
    source = "conn3x//haproxy"
    services = {
      shop = {
        port           = 80
        servers        = { for name, address in var.hosts : name => "${address}:8080" }
        check_interval = "500ms"
      }
    }
  }
}

circuit "shop" {
  hosts      = var.hosts
  depends_on = [circuit.balancer]

  ssh {
    user   = var.user
    become = true
  }

  rollout {
    batch = 1
  }

  step "server" {
    package {
      name = "busybox"
    }
  }

  # Keep the files of the old release, because the service uses them until it restarts.
  step "release" {
    file {
      path    = "/srv/shop/${var.release}/index.html"
      content = "shop ${var.release} on ${host.name}\n"
    }
    on_remove = "keep"
  }

  # The triggers must include every value whose change restarts the service.
  step "drain" {
    run_on = { address = var.balancer }
    command {
      run      = "haproxy-server drain shop/${host.name}"
      triggers = { unit = sha256(local.unit) }
    }
  }

  step "unit" {
    systemd_unit {
      name    = "shop.service"
      content = local.unit
      enabled = true
      running = true
    }
    notify = [handler.restart]
  }

  handler "restart" {
    service {
      name   = "shop"
      action = "restart"
    }
  }

  step "healthy" {
    depends_on = [handler.restart]
    wait_for {
      http      = "http://${host.address}:8080/"
      http_from = "controller"
      timeout   = 30
      triggers  = { drain = step.drain.revision }
    }
  }

  step "ready" {
    run_on = { address = var.balancer }
    command {
      run      = "haproxy-server ready shop/${host.name}"
      triggers = { healthy = step.healthy.revision }
    }
  }
}
