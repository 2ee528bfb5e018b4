procedure "switchover" {
  hosts = local.hosts.db

  module "switchover" {
    source           = "conn3x//postgresql_switchover"
    primary          = var.primary
    accept_data_loss = var.accept_data_loss
  }
}

# To patch the primary, switch over first. A balancer hands the floating address over when it shuts down.
procedure "patch" {
  hosts = { for name, address in var.addresses : name => address if name != var.primary }

  rollout { batch = 1 }

  module "patch" {
    source   = "conn3x//patch"
    services = { lb = ["haproxy", "keepalived"], app = ["shop"], db = ["postgresql@15-main"] }[regex("^(?:lb|app|db)", host.name)]
  }

  maintenance "balancers" {
    before "drain" {
      when   = startswith(host.name, "app")
      run_on = keys(local.hosts.lb)
      command { run = "haproxy-server drain shop/${host.name}" }
    }
    after "ready" {
      when   = startswith(host.name, "app")
      run_on = keys(local.hosts.lb)
      command { run = "haproxy-server ready shop/${host.name}" }
    }
  }
}
