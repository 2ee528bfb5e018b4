# The objects of this circuit consist of files, so that a test can restore them on a clean host.
variable "token" {
  default   = "frozen-token"
  sensitive = true
}

circuit "web" {
  hosts = { web1 = "web1" }
  ssh {
    ssh_config_file = "ssh_config"
    become          = true
  }

  step "directory" {
    directory { path = "/srv/shop/etc" }
  }
  step "shop" {
    file {
      path    = "/srv/shop/etc/shop.conf"
      content = "workers = 4\n"
    }
    notify = [handler.shop]
  }
  step "queue" {
    file {
      path          = "/srv/shop/etc/queue.conf"
      content       = "size = 8\n"
      default_mode  = "0644"
      private_group = "root"
    }
    notify = [handler.queue]
  }
  step "token" {
    file {
      path           = "/srv/shop/etc/token"
      secret_content = var.token
      mode           = "0600"
    }
    notify = [handler.idle]
  }
  step "link" {
    link {
      path   = "/srv/shop/config"
      target = "etc"
    }
  }
  step "tree" {
    tree {
      path   = "/srv/shop/site"
      source = "site"
    }
  }
  step "fragments" {
    fragments {
      path  = "/srv/shop/etc/routes"
      parts = { home = "/\n", cart = "/cart\n" }
    }
  }
  step "permissions" {
    permissions {
      path = "/etc/motd"
      mode = "0640"
    }
  }
  step "absent" {
    absent { path = "/etc/issue.net" }
  }

  step "delivered" {
    file {
      path    = "/srv/shop/etc/edited"
      content = "port 1\n"
    }
  }
  step "replace" {
    replace {
      path        = "/srv/shop/etc/edited"
      regexp      = "^(port) \\d+$"
      replacement = "\\1 80"
    }
  }
  step "line" {
    for_each = toset(["one", "two"])
    line {
      path   = "/srv/shop/etc/lines"
      line   = each.key
      create = true
    }
  }
  step "block" {
    block {
      path    = "/srv/shop/etc/blocks"
      name    = "shop"
      content = "open\n"
      create  = true
    }
  }
  step "ini" {
    ini {
      path    = "/srv/shop/etc/log.ini"
      section = "log"
      key     = "level"
      value   = "info"
      create  = true
    }
  }
  step "json" {
    json_value {
      path   = "/srv/shop/etc/log.json"
      key    = ["log", "level"]
      value  = "info"
      create = true
    }
  }
  step "yaml" {
    yaml_value {
      path   = "/srv/shop/etc/log.yaml"
      key    = ["log", "level"]
      value  = "info"
      create = true
    }
  }
  step "toml" {
    toml_value {
      path   = "/srv/shop/etc/log.toml"
      key    = ["log", "level"]
      value  = "info"
      create = true
    }
  }
  step "hosts_entry" {
    hosts_entry {
      name      = "db.test"
      addresses = ["192.0.2.1"]
    }
  }
  step "limits" {
    limits {
      name   = "50-plain"
      domain = "plain"
      soft   = { nofile = "777" }
    }
  }

  step "download" {
    download {
      path = "/srv/shop/app.tar"
      url  = "http://127.0.0.1:8080/app.tar"
    }
  }
  step "archive" {
    archive {
      path        = "/srv/shop/app"
      name        = "app"
      host_source = "/srv/shop/app.tar"
    }
  }
  step "release_directory" {
    release_directory {
      path         = "/srv/api"
      version      = "1"
      url          = "http://127.0.0.1:8080/app.tar"
      checksum_url = "http://127.0.0.1:8080/SHA256SUMS"
    }
  }
  step "release_retention" {
    release_retention {
      path    = "/srv/api"
      version = "1"
      keep    = 2
    }
  }

  step "service" {
    service {
      name    = "lab-web"
      running = true
      enabled = true
    }
  }
  step "systemd_unit" {
    systemd_unit {
      name    = "shop.target"
      content = "[Unit]\nDescription=Shop\n"
    }
  }
  step "timer" {
    timer {
      name        = "report"
      on_calendar = "2099-01-01"
      command     = "true"
    }
  }
  step "cron" {
    cron {
      name     = "cleanup"
      schedule = "30 2 1 1 *"
      command  = "true"
    }
  }
  step "sysctl" {
    sysctl {
      name  = "net.core.somaxconn"
      value = "500"
    }
  }
  step "mount" {
    mount {
      path   = "/srv/cache"
      source = "tmpfs"
      type   = "tmpfs"
    }
  }

  step "authorized_key" {
    authorized_key {
      user = "plain"
      key  = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB"
    }
  }
  step "sudoers" {
    sudoers {
      name     = "plain"
      users    = ["plain"]
      commands = ["/usr/bin/id"]
    }
  }
  step "sshd" {
    sshd {
      name     = "shop"
      settings = { MaxAuthTries = "4" }
    }
  }
  step "ssh_config_option" {
    ssh_config_option {
      host  = "db.test"
      name  = "Port"
      value = "2201"
    }
  }
  step "known_host" {
    known_host {
      name = "db.test"
      key  = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB"
    }
  }
  step "firewall_rule" {
    firewall_rule {
      backend = "nftables"
      port    = "8080"
    }
  }
  step "firewall_rules" {
    firewall_rules {
      backend = "nftables"
      rules   = ["allow 6060/tcp", "deny 6000-6100/tcp"]
    }
  }
  step "command" {
    command { run = "echo command >>/run/actions" }
  }

  # Each action logs its name. The first handler's hook lets a test fail or inspect the run.
  handler "shop" {
    command { run = "echo shop >>/run/actions && sh /run/hook" }
    restore_on_failure = true
  }
  handler "queue" {
    command { run = "sh /run/hook && echo queue >>/run/actions" }
  }
  handler "idle" {
    command { run = "echo idle >>/run/actions" }
  }
}
