run "allows_only_ssh_by_default" {
  assert {
    condition     = output.open == ["22/tcp from anywhere"] && step.allow["22/tcp from anywhere"].source == null
    error_message = "SSH must stay open, and no other port."
  }
  assert {
    condition     = step.deny_the_rest.action == "deny" && step.deny_the_rest.port == null && step.deny_the_rest.source == null
    error_message = "The last rule must deny all other connections."
  }
  assert {
    condition     = step.package.name == "nftables"
    error_message = "The default backend must be nftables."
  }
}

run "merges_overlapping_entries" {
  variables {
    ssh_ports = [2222]
    ssh_from  = ["10.0.0.0/8"]
    allow = {
      web   = { ports = [80, 443], from = ["anywhere"] }
      tls   = { ports = [443], from = ["anywhere"] }
      media = { ports = ["8000-8100"], protocol = "udp", from = ["10.1.0.0/16", "10.2.0.1"] }
    }
  }
  assert {
    condition = toset(output.open) == toset([
      "2222/tcp from 10.0.0.0/8",
      "80/tcp from anywhere",
      "443/tcp from anywhere",
      "8000-8100/udp from 10.1.0.0/16",
      "8000-8100/udp from 10.2.0.1",
    ])
    error_message = "Each combination of port, protocol and source must have one rule."
  }
  assert {
    condition     = step.allow["2222/tcp from 10.0.0.0/8"].source == "10.0.0.0/8"
    error_message = "The rule for SSH must be limited to ssh_from."
  }
}

run "resolves_named_sources" {
  variables {
    sources  = { app = "10.0.1.5", scanner = "203.0.113.0/24" }
    ssh_from = ["app", "10.0.1.6"]
    block    = ["scanner"]
  }
  assert {
    condition     = step.allow["22/tcp from app"].source == "10.0.1.5" && step.allow["22/tcp from 10.0.1.6"].source == "10.0.1.6" && step.block["scanner"].source == "203.0.113.0/24"
    error_message = "A rule must be keyed by the name of its source, and must match its address."
  }
}

run "rejects_a_source_without_an_address" {
  variables {
    sources = { app = null }
  }
  expect_failures = [var.sources]
}

run "lets_containers_resolve_names" {
  variables {
    container_subnets = ["10.89.0.0/16"]
  }
  assert {
    condition     = toset(output.open) == toset(["22/tcp from anywhere", "53/tcp from 10.89.0.0/16", "53/udp from 10.89.0.0/16"])
    error_message = "Containers must reach the DNS port over TCP and UDP, and no other port."
  }
}

run "blocks_a_network_with_ufw" {
  variables {
    backend = "ufw"
    block   = ["203.0.113.0/24"]
  }
  assert {
    condition     = step.block["203.0.113.0/24"].action == "deny" && step.block["203.0.113.0/24"].port == null
    error_message = "The network must be blocked on all ports."
  }
  assert {
    condition     = step.package.name == "ufw" && alltrue([for rule in concat(values(step.allow), values(step.block), [step.deny_the_rest]) : rule.backend == "ufw"])
    error_message = "The package and all rules must use ufw."
  }
}

run "rejects_settings_that_close_ssh" {
  variables {
    ssh_ports = []
    ssh_from  = []
  }
  expect_failures = [var.ssh_ports, var.ssh_from]
}

run "rejects_a_service_name_as_a_port" {
  variables {
    allow = { web = { ports = ["http"], from = ["anywhere"] } }
  }
  expect_failures = [var.allow]
}

run "opens_a_protocol_without_ports" {
  command = plan
  variables {
    allow = { ipsec = { protocol = "esp", from = ["192.0.2.9"] } }
  }
  assert {
    condition     = output.open == ["22/tcp from anywhere", "esp from 192.0.2.9"]
    error_message = "The protocol must have one rule, without a port."
  }
}

run "rejects_unknown_choices" {
  variables {
    allow     = { web = { ports = [80], protocol = "icmp", from = ["anywhere"] } }
    backend   = "iptables"
    on_remove = "forget"
  }
  expect_failures = [var.allow, var.backend, var.on_remove]
}
