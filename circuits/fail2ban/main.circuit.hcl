locals {
  path = "/etc/fail2ban/jail.d/conn3x.local"
}

circuit "fail2ban" {
  locals {
    # The last ten controllers are kept, so that a laptop and a CI runner do not replace each other.
    addresses   = distinct(regexall("\\S+", "${step.known_controllers.stdout} ${host.facts.ssh_connection.client_address}"))
    controllers = slice(local.addresses, max(0, length(local.addresses) - 10), length(local.addresses))

    ssh_ports = sort(distinct(concat([tostring(coalesce(host.facts.ssh_connection.server_port, 22))], regexall("\\d+", step.ssh_ports.stdout))))

    # Debian 12 has no /var/log/auth.log unless rsyslog is installed.
    sshd  = merge({ backend = "systemd", port = join(",", local.ssh_ports) }, lookup(var.jails, "sshd", {}))
    jails = merge(var.jails, { sshd = local.sshd })
  }

  step "supported" {
    assert {
      condition = true
    }
    lifecycle {
      precondition {
        condition     = host.facts.os.family == "debian"
        error_message = "This module only supports Debian and Debian-based distributions."
      }
    }
  }

  step "known_controllers" {
    query {
      run           = "[ ! -e ${local.path} ] || sed -n 's/^controllers =//p' ${local.path}"
      known_in_plan = true
    }
  }

  # With socket activation, systemd holds the ports instead of sshd.
  step "ssh_ports" {
    query {
      run           = <<-EOT
        { /usr/sbin/sshd -T | grep -i '^listenaddress '; ! systemctl is-active --quiet ssh.socket || systemctl show -p Listen ssh.socket; } 2>/dev/null |
          sed -n 's/.*:\([0-9][0-9]*\)\( .*\)*$/\1/p' | sort -u
      EOT
      known_in_plan = true
    }
  }

  # The file precedes the package, which starts fail2ban at once and would count the controller's earlier failures.
  # Each jail repeats ignoreip, because a jail's value in another file would override the default.
  step "jails" {
    file {
      path = local.path
      content = join("\n", flatten([
        "# Managed by Conn3x: changes by hand are reverted, except in the list of controllers.",
        "[DEFAULT]",
        "controllers = ${join(" ", local.controllers)}",
        "trusted = ${join(" ", concat(["127.0.0.0/8", "::1", "%(controllers)s"], var.ignore))}",
        "ignoreip = %(trusted)s",
        "bantime = ${var.ban_time}",
        "findtime = ${var.find_time}",
        "maxretry = ${var.max_retry}",
        "banaction = nftables-multiport",
        "banaction_allports = nftables-allports\n",
        [for name, jail in local.jails : [
          "[${name}]",
          [for key, value in merge({ enabled = "true" }, jail) : "${key} = ${indent(2, trimspace(value))}"],
          "ignoreip = %(trusted)s\n",
        ]],
      ]))
      default_mode  = "0644"
      private_group = "root"
    }
    notify    = [handler.restart]
    on_remove = "keep"
  }

  step "package" {
    package {
      names = ["fail2ban", "nftables", "python3-systemd"]
    }
  }

  step "service" {
    service {
      name    = "fail2ban"
      running = true
      enabled = true
    }
    on_remove = "delete"
  }

  # A jail's own value takes precedence over the module's defaults, even if its file is read earlier.
  module "overrides" {
    source   = "conn3x//overrides"
    path     = local.path
    revision = step.jails.revision
    settings = merge(
      { "sshd/bantime" = var.ban_time, "sshd/findtime" = var.find_time, "sshd/maxretry" = var.max_retry },
      [for name, jail in local.jails : { for key, value in merge({ enabled = "true" }, jail) : "${name}/${key}" => value if contains(["enabled", "bantime", "findtime", "maxretry"], key) }]...
    )
    files  = "echo ${local.path}; cd /etc/fail2ban && for file in jail.d/*.conf jail.local jail.d/*.local; do [ ! -e \"$file\" ] || echo \"$PWD/$file\"; done | grep -v defaults-debian"
    in_use = <<-EOT
      printf '%s/enabled=false\n' ${join(" ", keys(local.jails))}
      fail2ban-client -d | tr -d "[]'," | awk '$1 == "add" { print $2 "/enabled=true" } $1 == "set" { print $2 "/" $3 "=" $4 }'
    EOT
  }

  # A reload does not apply a changed ban action. A restart restores the bans from fail2ban's database.
  handler "restart" {
    expose             = true
    restore_on_failure = true

    service {
      name   = "fail2ban"
      action = "restart"
    }

    check {
      command { run = "fail2ban-client --test" }
    }

    verify {
      wait_for {
        command = "fail2ban-client status"
        timeout = 30
      }
    }
  }

  # A flush of the ruleset, which is part of every restart of nftables, deletes the bans without fail2ban noticing.
  # The read tries again, because fail2ban lists a ban a moment before it adds the address to the ruleset.
  step "bans" {
    depends_on = [handler.restart]
    custom {
      name   = "fail2ban's bans"
      want   = "in the ruleset"
      read   = <<-EOT
        is_enforced() {
          bans=$(fail2ban-client get "$1" banip)
          [ -z "$bans" ] || ! fail2ban-client get "$1" actions | grep -q nftables ||
            [ "$(printf '%s\n' $bans | { nft list ruleset | grep -cwFf /dev/fd/3; } 3<&0)" != 0 ]
        }
        for jail in $(fail2ban-client status 2>/dev/null | sed -n 's/.*Jail list://p' | tr , ' '); do
          is_enforced "$jail" || { sleep 2; is_enforced "$jail"; } || { echo missing from the ruleset; exit; }
        done
        echo in the ruleset
      EOT
      update = <<-EOT
        fail2ban-client --test >/dev/null && systemctl restart fail2ban &&
          timeout 30 sh -c 'until fail2ban-client status >/dev/null 2>&1; do sleep 1; done'
      EOT
    }
  }
}

output "jails" {
  description = "The names of the jails that the module configures."
  value       = setunion(keys(var.jails), ["sshd"])
}
