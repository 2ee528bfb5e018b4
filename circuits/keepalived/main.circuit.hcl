locals {
  is_ipv6 = strcontains(var.address, ":")
  path    = "/etc/keepalived/keepalived.conf"
  table   = "inet keepalived_handover"
  units   = [for name in var.services : can(regex("\\.(service|socket|target|mount)$", name)) ? name : "${name}.service"]

  scripts = [for index, unit in local.units : <<-EOT
    vrrp_script service_${index} {
      script "/bin/systemctl is-active --quiet ${unit}"
      interval 1
      timeout 10
    }
  EOT
  ]
  tracking = "\n  track_script {\n${join("", formatlist("    service_%d\n", range(length(local.units))))}  }"

  # The end of the address distinguishes the groups of hosts in one network.
  router_id = coalesce(var.router_id, parseint("0${regex("[0-9a-fA-F]*$", var.address)}", local.is_ipv6 ? 16 : 10) % 255 + 1)

  # For IPv6, the first address must be link-local (RFC 9568, section 5.2.9).
  addresses = local.is_ipv6 ? [format("fe80::200:5eff:fe00:2%02x", local.router_id), var.address] : [var.address]
}

circuit "keepalived" {
  locals {
    interfaces = var.interface != null ? [var.interface] : [
      for name, interface in host.facts.interfaces : name if anytrue([
        for own in interface.addresses : try(cidrhost(own, 0) == cidrhost("${var.address}/${split("/", own)[1]}", 0), false)
      ])
    ]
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
      precondition {
        condition     = host.address != var.address
        error_message = "The floating address is the address of this host. Choose an address that no machine uses."
      }
    }
  }

  step "existing" {
    when = !var.replace_existing
    query {
      run           = <<-EOT
        ! grep -qs 'Managed by Conn3x' ${local.path} && [ -e ${local.path} ] || exit 0
        systemctl is-active --quiet keepalived || systemctl is-enabled --quiet keepalived 2>/dev/null || exit 0
        awk '
          { sub(/[#!].*/, ""); gsub(/[{}]/, " & "); $0 = $0 }
          $1 == "virtual_server" || $1 == "include" { print $1, $2 }
          {
            for (i = 1; i <= NF; i++) {
              address = $i; sub(/\/.*/, "", address)
              if ($i ~ /^virtual_ipaddress/) is_inside = 1
              else if ($i == "}") is_inside = 0
              else if (is_inside && (i == 1 || $(i - 1) == "{") && $i != "{" && address != ENVIRON["ADDRESS"]) print "address", address
            }
          }' ${local.path}
      EOT
      environment   = { ADDRESS = var.address }
      known_in_plan = true
    }
    lifecycle {
      postcondition {
        condition     = self.skipped || self.stdout == ""
        error_message = "keepalived would lose these parts of ${local.path}. The module manages one address. Declare that address, or set replace_existing = true.\n${self.skipped ? "" : self.stdout}"
      }
    }
  }

  step "package" {
    package {
      names = ["keepalived", "iproute2", "iputils-ping", "nftables"]
    }
  }

  # A host that receives no VRRP packets would take the address too. keepalived ignores packets from other networks.
  step "firewall" {
    firewall_rule {
      protocol = "vrrp"
    }
  }

  # With nopreempt, a host that returns does not take the address back, which would break the open connections.
  # With multicast, a new host hears the holder without a change on that host.
  step "config" {
    file {
      path     = local.path
      content  = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        global_defs {
          script_user root
          enable_script_security
          vrrp_version 3
        }
        ${join("", local.scripts)}vrrp_instance floating {
          interface ${element(concat(local.interfaces, [""]), 0)}
          virtual_router_id ${local.router_id}
          state BACKUP
          nopreempt
          virtual_ipaddress {
            ${join("\n    ", local.addresses)}
          }${length(local.units) == 0 ? "" : local.tracking}
        }
      EOT
      owner    = "root"
      mode     = "0640"
      validate = "keepalived --config-test -f %s"
    }
    notify = [handler.reload]
    lifecycle {
      precondition {
        condition     = length(local.interfaces) > 0
        error_message = "No interface of this host is in the network of ${var.address}. Correct the address, or set the variable interface."
      }
    }
  }

  # Open connections break when the address moves. Before it stops, the holder therefore drops the packets that open a
  # connection, and lets the open ones finish. Clients repeat those packets after a second, and reach the new holder.
  step "handover" {
    systemd_unit {
      name    = "keepalived.service"
      drop_in = "handover"
      content = <<-EOT
        [Unit]
        After=${join(" ", concat(["nftables.service", "ufw.service", "firewalld.service"], local.units))}

        [Service]
        ExecStop=-/usr/sbin/nft 'add table ${local.table}; add chain ${local.table} input { type filter hook input priority -10; }; add rule ${local.table} input ${local.is_ipv6 ? "ip6" : "ip"} daddr ${var.address} tcp flags & (syn | ack) == syn drop'
        ExecStop=-/usr/bin/timeout 2 sh -c 'while ss -Htn state connected exclude time-wait src "[${var.address}]" | grep -q .; do sleep 0.05; done'
        ExecStopPost=-/usr/sbin/nft 'add table ${local.table}; delete table ${local.table}'
      EOT
    }
  }

  step "service" {
    service {
      name    = "keepalived"
      running = true
      enabled = true
    }
    on_remove = "delete"
  }

  handler "reload" {
    restore_on_failure = true

    service {
      name   = "keepalived"
      action = "reload"
    }
  }

  # A firewall may drop the ping, but not the ARP or neighbour request before it.
  step "available" {
    description = "waits until a host holds the address"

    depends_on = [handler.reload]
    wait_for {
      command  = <<-EOT
        ip neighbour flush to ${var.address}
        ping -c 1 -W 1 ${var.address} >/dev/null 2>&1 || ip neighbour show ${var.address} nud reachable | grep -q . ||
          { echo "No host holds ${var.address}. Start the tracked services before this module." >&2; exit 1; }
      EOT
      timeout  = 30
      triggers = { config = step.config.revision, service = step.service.revision }
    }
  }
}

output "address" {
  description = "The floating address."
  value       = var.address
}
