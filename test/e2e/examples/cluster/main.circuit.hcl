variable "hosts" {
  description = "The addresses of the web servers, keyed by name."
  type        = map(string)
  default     = { web1 = "192.0.2.5", web2 = "192.0.2.6", web3 = "192.0.2.7" }
}

variable "balancer" {
  description = "The address of the load balancer."
  type        = string
  default     = "192.0.2.2"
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

variable "drain_timeout" {
  description = "The number of seconds to wait for the open connections of a server to end."
  type        = number
  default     = 60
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

  # The BusyBox web server is a placeholder for your own application.
  step "unit" {
    systemd_unit {
      name    = "shop.service"
      content = <<-EOT
        [Service]
        ExecStart=/bin/busybox httpd -f -p 8080 -h /srv/shop/${var.release}
        User=www-data
        Restart=on-failure

        [Install]
        WantedBy=multi-user.target
      EOT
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

  # Take a host out of the load balancer while any of the steps above changes it.
  maintenance "balancer" {
    before "drain" {
      run_on = "balancer"
      command {
        run = "haproxy-server drain shop/${host.name} ${var.drain_timeout}"
      }
    }

    after "healthy" {
      wait_for {
        http      = "http://${host.address}:8080/"
        http_from = "controller"
        timeout   = 30
      }
    }

    after "ready" {
      run_on = "balancer"
      command {
        run = "haproxy-server ready shop/${host.name}"
      }
    }
  }
}
