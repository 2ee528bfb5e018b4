locals {
  ssh = { ports = var.ssh_ports, protocol = "tcp", from = var.ssh_from }

  # Podman's DNS server runs on the host, so the queries of containers are incoming connections.
  dns = [for protocol in ["tcp", "udp"] : { ports = [53], protocol = protocol, from = var.container_subnets }]

  sources = merge(var.sources, { anywhere = null })

  # Rules are keyed by port, protocol and source, so renaming an entry has no effect and entries can overlap.
  # With lookup, one unknown address would make the source of every rule unknown.
  rules = merge(flatten([
    for rule in flatten([local.ssh, local.dns, values(var.allow)]) : [
      for port in contains(["tcp", "udp"], rule.protocol) ? tolist(rule.ports) : [null] : {
        for from in rule.from : "${port == null ? "" : "${port}/"}${rule.protocol} from ${from}" => {
          port     = tostring(port)
          protocol = rule.protocol
          source   = contains(keys(local.sources), from) ? local.sources[from] : from
        }
      }
    ]
  ])...)
}

circuit "firewall" {
  on_remove = var.on_remove

  # Installing firewalld would start it, and it could then block the SSH port. It depends on nftables.
  step "package" {
    package {
      name = var.backend == "ufw" ? "ufw" : "nftables"
    }
  }

  step "allow" {
    for_each = local.rules
    firewall_rule {
      backend  = var.backend
      zone     = var.zone
      port     = each.value.port
      protocol = each.value.protocol
      source   = each.value.source
    }
    # Revoke the rule even if it was adopted, as it is when the module is removed and added again.
    on_remove = var.on_remove == "keep" ? "delete" : null
  }

  step "block" {
    for_each = var.block
    firewall_rule {
      backend = var.backend
      zone    = var.zone
      source  = contains(keys(var.sources), each.key) ? var.sources[each.key] : each.key
      action  = "deny"
    }
    on_remove = var.on_remove == "keep" ? "delete" : null
  }

  step "deny_the_rest" {
    firewall_rule {
      backend = var.backend
      zone    = var.zone
      action  = "deny"
    }
  }
}

output "open" {
  description = "The allow rules, each as a string such as \"22/tcp from anywhere\"."
  value       = keys(local.rules)
}
