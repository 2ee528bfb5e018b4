locals {
  first_release_with_compose = { debian = 13, ubuntu = 22 }

  packages = {
    debian = ["docker.io", "docker-cli", "docker-compose"]
    ubuntu = ["docker.io", "docker-compose-v2"]
    vendor = ["docker-ce", "docker-ce-cli", "containerd.io", "docker-buildx-plugin", "docker-compose-plugin"]
  }

  # Other drivers, such as journald, reject the options for rotation.
  rotates = contains(["json-file", "local"], try(var.settings["log-driver"], "json-file"))

  log_options = merge({ max-size = var.log_max_size, max-file = tostring(var.log_max_files) }, try(var.settings["log-opts"], {}))

  settings = merge(
    { live-restore = true },
    var.settings,
    { for name, value in { log-opts = local.log_options } : name => value if local.rotates },
  )

  # The settings of the default bridge, each with a pattern for its value in the output of `docker network inspect`.
  bridge = { for name, pattern in {
    bip             = try("Subnet.:.[0-9.]*/${split("/", var.settings.bip)[1]}[^}]*Gateway.:.${split("/", var.settings.bip)[0]}[^0-9]", null)
    fixed-cidr      = try("IPRange.:.${cidrsubnet(var.settings.fixed-cidr, 0, 0)}", null)
    fixed-cidr-v6   = try(var.settings.ipv6 ? "(Subnet|IPRange).:.${cidrsubnet(var.settings.fixed-cidr-v6, 0, 0)}" : null, null)
    default-gateway = try("DefaultGatewayIPv4.:.${var.settings.default-gateway}", null)
    ip              = try("host_binding_ipv4.:.${var.settings.ip}", null)
    ipv6            = try("EnableIPv6.:${var.settings.ipv6}", null)
    icc             = try("enable_icc.:.${var.settings.icc}", null)
    ip-masq         = try("enable_ip_masquerade.:.${var.settings.ip-masq}", null)
    mtu             = try("driver.mtu.:.${var.settings.mtu}[^0-9]", null)
  } : name => pattern if pattern != null }
}

circuit "docker" {
  locals {
    has_compose = host.facts.os.major >= lookup(local.first_release_with_compose, host.facts.os.name, 0)
    uses_vendor = var.origin == "vendor" || !local.has_compose
  }

  step "supported" {
    assert {
      condition = true
    }
    lifecycle {
      precondition {
        condition     = contains(keys(local.first_release_with_compose), host.facts.os.name)
        error_message = "This module only supports Debian and Ubuntu."
      }
      precondition {
        condition     = var.origin != "distribution" || local.has_compose
        error_message = "This release only has Compose 1. Set origin to \"vendor\"."
      }
    }
  }

  # JSON has no comments, so the module recognises its own file by the compact format.
  step "existing" {
    when = !var.replace_existing
    query {
      run           = <<-EOT
        ! grep -qs '^{.*"live-restore":[tf].*}$' /etc/docker/daemon.json || exit 0
        grep -os '"[^"]*"\s*:' /etc/docker/daemon.json | tr -d ' \t:"' | grep -vxF "$KEYS" || true
      EOT
      environment   = { KEYS = join("\n", flatten(regexall("\"([^\"]*)\":", jsonencode(local.settings)))) }
      known_in_plan = true
    }
    lifecycle {
      postcondition {
        condition     = self.skipped || self.stdout == ""
        error_message = "The module would remove these keys from /etc/docker/daemon.json. Add them to settings, or set replace_existing = true.\n${self.skipped ? "" : self.stdout}"
      }
    }
  }

  step "download_tools" {
    when = local.uses_vendor
    package {
      names = ["ca-certificates", "curl"]
    }
  }

  step "repository" {
    when = local.uses_vendor
    repository {
      name       = "docker"
      url        = "https://download.docker.com/linux/${host.facts.os.name}"
      key_url    = "https://download.docker.com/linux/${host.facts.os.name}/gpg"
      suites     = [host.facts.os.codename]
      components = ["stable"]
    }
    on_remove = "keep"
  }

  step "packages" {
    package {
      names = lookup(local.packages, local.uses_vendor ? "vendor" : host.facts.os.name, local.packages.vendor)
    }
  }

  step "directory" {
    directory {
      path = "/etc/docker"
    }
    on_remove = "keep"
  }

  step "settings" {
    file {
      path          = "/etc/docker/daemon.json"
      content       = "${jsonencode(local.settings)}\n"
      default_mode  = "0644"
      private_group = "root"
      validate      = <<-EOT
        dockerd --validate --config-file %s || exit
        # Docker would start with an empty directory, and lose track of the containers that keep running.
        old=$(tr -d '\n' 2>/dev/null </etc/docker/daemon.json | sed -n 's/.*"data-root" *: *"\([^"]*\)".*/\1/p')
        old=$${old:-/var/lib/docker} new='${try(var.settings["data-root"], "/var/lib/docker")}'
        has_data() { ls -d "$1"/containers/*/ "$1"/volumes/*/ 2>/dev/null | grep -q .; }
        if [ ! "$old" -ef "$new" ] && has_data "$old" && { ! has_data "$new" || systemctl is-active --quiet docker; }; then
          echo "$old has containers or volumes. Stop the containers, docker.socket and docker.service, and move the directory to $new." >&2
          exit 1
        fi
      EOT
    }
    notify    = [handler.reload, handler.restart]
    on_remove = "keep"
  }

  step "service" {
    service {
      name    = "docker"
      running = true
      enabled = true
    }
    on_remove = "keep"
  }

  # A daemon that started without live-restore would stop its containers during the restart. The reload is asynchronous.
  handler "reload" {
    when               = local.settings.live-restore
    restore_on_failure = true

    service {
      name   = "docker"
      action = "reload"
    }

    verify {
      wait_for {
        command = "docker info --format '{{.LiveRestoreEnabled}}' | grep -qx true"
        timeout = 30
      }
    }
  }

  handler "restart" {
    expose             = true
    restore_on_failure = true

    service {
      name   = "docker"
      action = "restart"
    }

    verify {
      wait_for {
        command = "docker info"
        timeout = 30
      }
    }
  }

  # A flush of the ruleset, which is part of every restart of nftables, deletes Docker's rules. Only a start adds them.
  step "rules" {
    when       = try(var.settings.iptables, true)
    depends_on = [handler.reload, handler.restart]
    custom {
      name   = "Docker's firewall rules"
      want   = "in the ruleset"
      read   = <<-EOT
        if ! systemctl is-active --quiet docker || { iptables -w -t nat -S PREROUTING; nft list tables; } 2>/dev/null | grep -qi docker
        then echo in the ruleset; else echo missing from the ruleset; fi
      EOT
      update = "systemctl restart docker"
    }
  }

  # Docker keeps its default bridge as it is if it starts while any container runs.
  step "pending_settings" {
    when = length(local.bridge) > 0
    query {
      run     = <<-EOT
        systemctl is-active --quiet docker && bridge=$(docker network inspect --format '{{json .}}' bridge 2>/dev/null) || exit 0
        ${join("\n", [for name, pattern in local.bridge : "echo \"$bridge\" | grep -qE '${pattern}' || printf '${name} '"])}
      EOT
      warning = "Docker changes its default bridge only if it starts while no container runs. Stop all containers, restart docker.service, and start them again. These settings are not in effect yet:"
    }
  }
}

output "settings" {
  description = "The keys of /etc/docker/daemon.json, with their values."
  value       = local.settings
}
