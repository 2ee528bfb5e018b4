procedure "patch" {
  description = "Upgrade the web servers, one at a time"
  hosts       = var.hosts

  ssh {
    user   = var.user
    become = true
  }

  rollout {
    batch = 1
  }

  module "patch" {
    source          = "conn3x//patch"
    services        = ["shop"]
    health_url      = "http://${host.address}:8080/"
    health_url_from = "controller"
  }

  maintenance "balancer" {
    before "drain" {
      run_on = { address = var.balancer }
      command {
        run = "haproxy-server drain shop/${host.name} ${var.drain_timeout}"
      }
    }

    after "ready" {
      run_on = { address = var.balancer }
      command {
        run = "haproxy-server ready shop/${host.name}"
      }
    }
  }
}
