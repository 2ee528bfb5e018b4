variable "addresses" {
  description = "The address of each host. Further application hosts need a name that starts with app."
  default     = { lb = "192.0.2.2", db = "192.0.2.3", app1 = "192.0.2.5", app2 = "192.0.2.6" }
}

variable "people" {
  description = "The administrators' user IDs and public keys, keyed by login name."
  type        = map(object({ uid = number, key = string }))
  default     = {}

  validation {
    condition     = alltrue([for person in var.people : strcontains(person.key, " AAAA")])
    error_message = "Each key must be an SSH public key. Replace the placeholder with the contents of the person's .pub file, such as ~/.ssh/id_ed25519.pub."
  }
}

variable "logins" {
  description = "The database roles that can log in. The application uses the first one."
  default     = ["shop_a"]
}

variable "passwords" {
  description = "The passwords of the backups, of their storage and of each role in logins."
  type        = map(string)
  sensitive   = true
  ephemeral   = true
}

variable "release" {
  default = "1"
}

locals {
  domain = "shop.example.org"
  hosts  = { for name, address in var.addresses : name => { address = address, user = "deploy", become = true } }
  apps   = { for name, address in var.addresses : name => address if startswith(name, "app") }

  open_ports = {
    lb  = { ports = [80, 443], from = ["anywhere"] }
    app = { ports = [8080], from = [var.addresses.lb] }
    db  = { ports = [5432], from = values(local.apps) }
  }
}

circuit "baseline" {
  hosts = local.hosts

  module "accounts" {
    source = "conn3x//accounts"
    people = { for name, person in var.people : name => { uid = person.uid, keys = [person.key], sudo = "passwordless" } }
  }
  module "firewall" {
    source = "conn3x//firewall"
    allow = {
      service = local.open_ports[regex("^(?:lb|db|app)", host.name)]
      metrics = { ports = [9100], from = [var.addresses.lb] }
    }
  }
  module "sshd" {
    source = "conn3x//sshd"
  }
  module "node_exporter" {
    source = "conn3x//node_exporter"
  }
}

circuit "database" {
  hosts      = { db = local.hosts.db }
  depends_on = [circuit.baseline]

  # Two roles take turns, so that a password can change while the application runs.
  module "postgresql" {
    source        = "conn3x//postgresql"
    major_version = 17
    listen        = ["localhost", var.addresses.db]
    access        = [for address in local.apps : { database = "shop", role = "all", from = "${address}/32" }]
    databases     = { shop = { owner = "shop" } }
    passwords     = { for name in var.logins : name => var.passwords[name] }
    roles = merge({ shop = { login = false } }, {
      for name in ["shop_a", "shop_b"] : name => { login = contains(var.logins, name), member_of = ["shop"], settings = { role = "shop" } }
    })
  }
  module "backup" {
    source      = "conn3x//backup"
    repository  = "rest:https://backup.example.org"
    environment = { RESTIC_REST_USERNAME = "shop", RESTIC_REST_PASSWORD = var.passwords.storage }
    password    = var.passwords.backup
    before      = "umask 077; runuser -u postgres -- pg_dump --clean --if-exists shop >/var/backups/shop.sql"
    paths       = ["/var/backups/shop.sql"]
  }
}

circuit "balancer" {
  hosts      = { lb = local.hosts.lb }
  depends_on = [circuit.baseline]

  module "acme" {
    source       = "conn3x//acme"
    certificates = { shop = { dns_names = [local.domain] } }
  }
  module "haproxy" {
    source = "conn3x//haproxy"
    services = {
      redirect = { port = 80, servers = {}, directives = ["http-request redirect scheme https"] }
      shop     = { port = 443, tls = module.acme.files.shop, servers = { for name, address in local.apps : name => "${address}:8080" } }
    }
  }
}

circuit "shop" {
  hosts      = { for name in keys(local.apps) : name => local.hosts[name] }
  depends_on = [circuit.database, circuit.balancer]

  rollout {
    batch = 1
  }

  step "packages" {
    package { names = ["busybox", "curl", "postgresql-client-17"] }
  }
  # This page and the BusyBox web server are placeholders for your application.
  step "release" {
    file {
      path    = "/srv/shop/${var.release}/cgi-bin/index.cgi"
      mode    = "0755"
      content = "#!/bin/sh\nlogin=$(psql -XAtc 'SELECT session_user') || echo Status: 503\necho; echo release ${var.release} as $login\n"
    }
    on_remove = "keep"
  }
  step "login" {
    file {
      path           = "/etc/shop.env"
      mode           = "0600"
      secret_content = "PGUSER=${var.logins[0]}\nPGPASSWORD='${var.passwords[var.logins[0]]}'\n"
    }
    notify = [handler.restart]
  }
  step "unit" {
    systemd_unit {
      name    = "shop.service"
      enabled = true
      running = true
      content = <<-EOT
        [Service]
        ExecStart=/bin/busybox httpd -f -p 8080 -h /srv/shop/${var.release}
        Environment=PGHOST=${var.addresses.db} PGDATABASE=shop
        EnvironmentFile=/etc/shop.env
        DynamicUser=yes

        [Install]
        WantedBy=multi-user.target
      EOT
    }
    notify = [handler.restart]
  }
  handler "restart" {
    service {
      name   = "shop"
      action = "restart"
    }
  }

  # A host is out of the load balancer while any of the steps above changes it.
  maintenance "balancer" {
    before "drain" {
      run_on = "lb"
      command { run = "haproxy-server drain shop/${host.name} 60" }
    }
    after "healthy" {
      wait_for { http = "http://localhost:8080/" }
    }
    after "ready" {
      run_on = "lb"
      command { run = "haproxy-server ready shop/${host.name}" }
    }
  }
}

# Most software needs only these parts. For a complete Prometheus with alerts, use conn3x//prometheus instead.
circuit "monitoring" {
  hosts      = { lb = local.hosts.lb }
  depends_on = [circuit.baseline, circuit.balancer]

  step "packages" {
    package { names = ["prometheus", "promtool"] }
  }
  step "config" {
    for_each = {
      "alerts.yml" = file("alerts.yml")
      "prometheus.yml" = yamlencode({
        rule_files     = ["alerts.yml"]
        scrape_configs = [{ job_name = "node", static_configs = [{ targets = formatlist("%s:9100", values(var.addresses)) }] }]
      })
    }
    file {
      path    = "/etc/prometheus/${each.key}"
      content = each.value
    }
    notify = [handler.reload]
  }
  handler "reload" {
    check {
      command { run = "promtool check config /etc/prometheus/prometheus.yml" }
    }
    service {
      name   = "prometheus"
      action = "reload"
    }
  }
}
