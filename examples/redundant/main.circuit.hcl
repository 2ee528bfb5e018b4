variable "addresses" {
  description = "The address of each host. A name starts with the host's role: lb, app or db."
  default     = { lb1 = "192.0.2.1", lb2 = "192.0.2.2", app1 = "192.0.2.3", app2 = "192.0.2.4", db1 = "192.0.2.5", db2 = "192.0.2.6" }
}
variable "floating_address" { default = "192.0.2.10" }
variable "primary" { default = "db1" }
variable "accept_data_loss" { default = false }
variable "release" { default = "1" }
variable "logins" {
  description = "The database roles that can log in. The application uses the first one."
  default     = ["shop_a"]
}
variable "passwords" {
  description = "The passwords of the backups, of their storage, of the replication and of each role in logins."
  type        = map(string)
  sensitive   = true
  ephemeral   = true
}

provider "conn3x" {
  ssh {
    user   = "deploy"
    become = true
  }
}

locals {
  hosts = { for role in ["lb", "app", "db"] : role => { for name, address in var.addresses : name => address if startswith(name, role) } }
  open_ports = {
    lb  = { ports = [80], from = ["anywhere"] }
    app = { ports = [8080], from = values(local.hosts.lb) }
    db  = { ports = [5432], from = values(merge(local.hosts.app, local.hosts.db)) }
  }

  # The application tries the servers in this order, and uses the one that accepts writes.
  servers  = distinct(concat([var.addresses[var.primary]], values(local.hosts.db)))
  database = { PGHOST = join(",", local.servers), PGTARGETSESSIONATTRS = "read-write", PGCONNECT_TIMEOUT = "2", PGDATABASE = "shop" }
  login    = { PGUSER = var.logins[0], PGPASSWORD = var.passwords[var.logins[0]] }
}

circuit "baseline" {
  hosts = var.addresses

  module "firewall" {
    source = "conn3x//firewall"
    allow  = { service = local.open_ports[regex("^(?:lb|app|db)", host.name)] }
  }
}

circuit "database" {
  hosts      = local.hosts.db
  depends_on = [circuit.baseline]

  module "postgresql" {
    source               = "conn3x//postgresql"
    major_version        = 15
    listen               = ["*"]
    replication          = { primary = var.primary }
    replication_password = var.passwords.replication
    access               = [for address in local.hosts.app : { database = "shop", role = "all", from = "${address}/32" }]
    databases            = { shop = { owner = "shop" } }
    passwords            = { for name in var.logins : name => var.passwords[name] }
    roles = merge({ shop = { login = false } }, {
      for name in ["shop_a", "shop_b"] : name => { login = contains(var.logins, name), member_of = ["shop"], settings = { role = "shop" } }
    })
  }
  module "backup" {
    source      = "conn3x//backup"
    repository  = "rest:https://backup.example.org"
    environment = { RESTIC_REST_USERNAME = "shop", RESTIC_REST_PASSWORD = var.passwords.storage }
    password    = var.passwords.backup
    before      = "runuser -u postgres -- pg_dump --clean --if-exists shop >/var/backups/shop.sql"
    paths       = ["/var/backups/shop.sql"]
  }
}

circuit "balancer" {
  hosts      = local.hosts.lb
  depends_on = [circuit.baseline]

  module "haproxy" {
    source   = "conn3x//haproxy"
    services = { shop = { port = 80, check_path = "/health", servers = { for name, address in local.hosts.app : name => "${address}:8080" } } }
  }
  module "keepalived" {
    source   = "conn3x//keepalived"
    address  = var.floating_address
    services = ["haproxy"]
  }
}

circuit "shop" {
  hosts           = local.hosts.app
  depends_on      = [circuit.database, circuit.balancer]
  on_host_removed = "retire"

  rollout { batch = 1 }

  step "packages" {
    package { names = ["busybox", "curl", "postgresql-client-15"] }
  }
  step "environment" {
    file {
      path           = "/etc/shop.env"
      secret_content = join("", [for name, value in merge(local.database, local.login) : "${name}='${value}'\n"])
      mode           = "0600"
    }
    notify = [module.shop.handler.restart]
  }
  step "unit" {
    systemd_unit {
      name    = "shop.service"
      content = file("shop.service")
      enabled = true
    }
    notify = [module.shop.handler.restart]
  }
  module "shop" {
    source             = "conn3x//release"
    path               = "/srv/shop"
    release            = var.release
    owner              = "www-data"
    archive            = { source = "shop-${var.release}.tar.gz", strip = 1 }
    migrate            = "psql -v ON_ERROR_STOP=1 -f schema.sql"
    environment        = local.database
    secret_environment = local.login
    service            = "shop"
    health_check       = { http = "http://localhost:8080/health", timeout = 10 }
  }

  maintenance "balancers" {
    before "drain" {
      run_on         = keys(local.hosts.lb)
      on_unreachable = "skip"
      command { run = "haproxy-server drain shop/${host.name}" }
    }
    after "ready" {
      run_on         = keys(local.hosts.lb)
      on_unreachable = "skip"
      command { run = "haproxy-server ready shop/${host.name}" }
    }
  }
}
