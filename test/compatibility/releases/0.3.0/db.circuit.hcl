# The remaining kinds. Their objects are too large to archive, so the tests only read their state.
circuit "db" {
  hosts = { db1 = "db1" }
  ssh {
    ssh_config_file = "ssh_config"
    become          = true
  }

  step "package" {
    package {
      name    = "conn3x-demo"
      version = "2.0"
    }
  }
  step "package_upgrade" {
    package_upgrade { update_cache = false }
  }
  step "repository" {
    repository {
      name         = "vendor"
      url          = "file:/srv/vendor"
      suites       = ["./"]
      update_cache = false
    }
  }
  step "debconf" {
    debconf {
      question = "shop/name"
      value    = "Shop"
    }
  }
  step "alternatives" {
    alternatives {
      name     = "tool"
      link     = "/usr/local/bin/tool"
      path     = "/bin/true"
      priority = 10
    }
  }
  step "divert" {
    divert {
      path = "/etc/issue"
      to   = "/etc/issue.original"
    }
  }
  step "snap" {
    snap { name = "hello" }
  }
  step "python_environment" {
    python_environment { path = "/srv/venv" }
  }
  step "git" {
    git {
      path = "/srv/code"
      url  = "file:///srv/origin"
    }
  }
  step "hostname" {
    hostname { name = "db1" }
  }
  step "timezone" {
    timezone { name = "Asia/Tokyo" }
  }
  step "locale" {
    locale { name = "C.UTF-8" }
  }
  step "filesystem" {
    filesystem {
      device = "/srv/disk.img"
      type   = "ext4"
    }
  }
  step "group" {
    group {
      name    = "ops"
      members = ["plain"]
    }
  }
  step "user" {
    user {
      name   = "shop"
      groups = ["adm"]
    }
  }
  step "acl" {
    acl {
      path        = "/etc/motd"
      entry       = "user:plain"
      permissions = "rw"
    }
  }
  step "capabilities" {
    capabilities {
      path         = "/usr/bin/true"
      capabilities = ["cap_net_raw"]
    }
  }
  step "certificate" {
    certificate {
      path        = "/srv/shop.crt"
      key_path    = "/srv/shop.key"
      common_name = "shop.test"
      valid_days  = 36500
    }
  }
  step "postgresql_role" {
    postgresql_role { name = "shop" }
  }
  step "postgresql_database" {
    postgresql_database { name = "shop" }
  }
  step "postgresql_grant" {
    postgresql_grant {
      role       = "shop"
      database   = "shop"
      on         = "database"
      privileges = ["CONNECT"]
    }
  }
  step "mysql_database" {
    mysql_database { name = "shop" }
  }
  step "mysql_user" {
    mysql_user {
      name     = "shop"
      password = var.token
    }
  }
  step "mysql_grant" {
    mysql_grant {
      user       = "shop"
      database   = "shop"
      privileges = ["SELECT"]
    }
  }
  step "container_network" {
    container_network {
      name     = "shop"
      internal = true
    }
  }
  step "container_volume" {
    container_volume { name = "shop" }
  }
  step "container" {
    container {
      name    = "shop"
      image   = "localhost/web:1"
      running = false
    }
  }
  step "custom" {
    custom {
      name   = "marker"
      read   = "cat /srv/custom || true"
      want   = "one"
      update = "echo one >/srv/custom"
    }
  }

  step "custom_facts" {
    custom_facts { read = "echo 1" }
  }
  step "stat" {
    stat { path = "/etc/motd" }
  }
  step "find" {
    find { paths = ["/etc/apt"] }
  }
  step "getent" {
    getent {
      database = "passwd"
      key      = "root"
    }
  }
  step "read_file" {
    read_file { path = "/etc/motd" }
  }
  step "query" {
    query { run = "echo one" }
  }
  step "assert" {
    assert {
      condition = host.facts.os.family == "debian"
      message   = "This circuit needs Debian."
    }
  }
  step "wait_for" {
    wait_for { path = "/etc/motd" }
  }
  step "reboot" {
    reboot { timeout = 120 }
  }

  # These kinds need their own kernel, another host profile or a server. A skipped step still stores its settings.
  step "kernel_module" {
    when = false
    kernel_module { name = "dummy" }
  }
  step "selinux" {
    when = false
    selinux {
      port = "8090/tcp"
      type = "http_port_t"
    }
  }
  step "apparmor_profile" {
    when = false
    apparmor_profile {
      name    = "shop"
      content = "profile shop {}\n"
    }
  }
  step "swap" {
    when = false
    swap {
      path = "/var/swap"
      size = "1M"
    }
  }
  step "lvm" {
    when = false
    lvm {
      name    = "data"
      devices = ["/dev/sdb"]
      volumes = { shop = "8M" }
    }
  }
  step "flatpak" {
    when = false
    flatpak {
      name   = "org.test.Shop"
      remote = "vendor"
    }
  }
  step "compose" {
    when = false
    compose {
      name      = "shop"
      directory = "/srv/compose"
      content   = "services: { web: { image: web } }\n"
    }
  }
  step "http_request" {
    when = false
    http_request {
      url  = "http://localhost:8080/flags/shop"
      body = "{}"
    }
  }

  step "ansible" {
    ansible {
      role = "./roles/marker"
      vars = { path = "/srv/marker", text = "one" }
    }
  }
  step "config" {
    file {
      path    = "/etc/lab-web/config"
      content = "one\n"
    }
    notify = [handler.restart, handler.ready]
  }
  handler "restart" {
    service {
      name   = "lab-web"
      action = "restart"
    }
  }
  handler "ready" {
    wait_for { path = "/run/lab-web/served" }
  }
  maintenance "monitoring" {
    before "mute" {
      command { run = "touch /run/muted" }
    }
    after "unmute" {
      command { run = "rm -f /run/muted" }
    }
  }
}
