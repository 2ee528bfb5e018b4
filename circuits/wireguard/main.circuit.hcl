locals {
  files = "/etc/wireguard/${var.interface}"
  unit  = "wg-quick@${var.interface}"

  # Joins the private key with the peers on the host. syncconf keeps the sessions of unchanged peers. AppArmor's profile
  # for wg-quick denies most programs, so only built-in commands of Bash read the files.
  sync = "(echo \"[Interface]\"; echo \"PrivateKey=$(<${local.files}.key)\"; echo \"$(<${local.files}.peers)\") | wg syncconf ${var.interface} /dev/stdin"
}

# Each host controls the key that it reports. WireGuard rejects all peers if one key is invalid, and merges peers that
# share a key. The real owner of a shared key is unknown, so all hosts that report it are left out.
locals {
  hosts_by_key = { for name, member in circuit.wireguard.steps.member : trimspace(member.stdout) => name... if member.stdout != null }
  public_keys  = { for key, names in local.hosts_by_key : names[0] => key if length(names) == 1 && can(regex("^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$", key)) }
}

circuit "wireguard" {
  locals {
    members = {
      for name, key in local.public_keys : name => {
        public_key = key
        address    = circuit.wireguard.steps.member[name].environment.ADDRESS
        endpoint   = circuit.wireguard.steps.member[name].environment.ENDPOINT
      } if !contains([for peer in var.peers : peer.public_key], key)
    }
    peers     = merge(var.peers, { for name, member in local.members : name => member if name != host.name })
    addresses = { for name, peer in local.peers : name => split("/", peer.address)[0] }
    sections = [for name, peer in local.peers : <<-EOT

      [Peer] # ${name}
      PublicKey = ${peer.public_key}
      AllowedIPs = ${local.addresses[name]}
      ${peer.endpoint == null ? "# No endpoint" : "Endpoint = ${peer.endpoint}\nPersistentKeepalive = 25"}
    EOT
    ]
    found_peers = step.existing.stdout == null ? [] : regexall("\\S+", step.existing.stdout)

    address  = lookup(var.addresses, host.name, var.address == null ? "" : var.address)
    endpoint = coalesce(lookup(var.endpoints, host.name, var.endpoint), host.address)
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
        condition     = local.address != ""
        error_message = "The host ${host.name} has no address in the mesh. Set address, or add the host to addresses."
      }
      precondition {
        condition = local.address == "" || alltrue([for peer in var.peers : contains(
          ["", strcontains(peer.address, ":") ? "/128" : "/32", replace(local.address, "/^[^/]*/", "")], replace(peer.address, "/^[^/]*/", "")
        )])
        error_message = "The address of a peer has a prefix length that is neither that of the mesh nor that of a single address. The module does not route subnets. Remove the prefix length."
      }
    }
  }

  # The recommended packages include a kernel.
  step "package" {
    package {
      names              = concat(["wireguard-tools", "iproute2"], var.userspace ? ["wireguard-go"] : [])
      install_recommends = false
    }
  }

  # The key of an existing interface is adopted, because its .conf file is about to be replaced.
  step "key" {
    description = "creates the private key, or adopts the existing one"

    command {
      run     = <<-EOT
        set -e; umask 077
        { sed -n 's/^\s*PrivateKey\s*=\s*//p' ${local.files}.conf 2>/dev/null | grep . || wg genkey; } >${local.files}.new
        mv ${local.files}.new ${local.files}.key
      EOT
      creates = "${local.files}.key"
    }
    notify = [handler.reload]
  }

  # The environment passes this host's variables to the other hosts.
  step "member" {
    query {
      run = "wg pubkey <${step.key.creates}"
      environment = {
        ADDRESS  = local.address
        ENDPOINT = "${strcontains(local.endpoint, ":") ? "[${local.endpoint}]" : local.endpoint}:${var.port}"
      }
    }
  }

  step "own_key" {
    assert {
      condition = contains(keys(local.members), host.name)
      message   = "This host is left out of the mesh, because its public key is invalid or is also used by another host or peer. If the host is a clone, delete ${local.files}.key and apply again."
    }
  }

  step "names" {
    assert {
      condition = length(setintersection(keys(var.peers), keys(local.members))) == 0
      message   = "An entry in peers has the name of a host of the mesh, which would replace it. Rename the entry."
    }
  }

  # Terraform has no cidrcontains.
  step "addresses" {
    assert {
      condition = length(setunion(values(local.addresses), [split("/", local.address)[0]])) > length(local.peers) && alltrue([for address in local.addresses : try(cidrhost("${address}/${split("/", local.address)[1]}", 0) == cidrhost(local.address, 0), false)])
      message   = "Each host and peer needs its own address in the network of ${local.address}."
    }
  }

  step "existing" {
    when = !var.replace_existing
    query {
      run           = "grep -qs 'Managed by Conn3x' ${local.files}.conf || sed -n 's/^\\s*PublicKey\\s*=\\s*\\([^# ]*\\).*/\\1/ip' ${local.files}.conf 2>/dev/null || true"
      known_in_plan = true
    }
  }

  step "peers" {
    lifecycle {
      precondition {
        condition     = length(local.found_peers) == 0 ? true : length(setsubtract(local.found_peers, values(local.peers)[*].public_key)) == 0
        error_message = "The interface ${var.interface} would lose the peers with these keys. Add them to peers, or set replace_existing = true.\n${join("\n", setsubtract(local.found_peers, values(local.peers)[*].public_key))}"
      }
    }
    file {
      path    = "${local.files}.peers"
      content = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        ListenPort = ${var.port}
        ${join("", local.sections)}
      EOT
      mode    = "0600"
    }
    notify = [handler.reload]
  }

  step "interface" {
    file {
      path    = "${local.files}.conf"
      content = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        [Interface]
        Address = ${local.address}
        MTU = ${var.mtu}
        PostUp = ${local.sync}
      EOT
      mode    = "0600"
    }
    notify    = [handler.restart]
    on_remove = "delete"
  }

  # The unit's own reload reads only the .conf file, so it would delete the key and the peers from the interface. It
  # would also wait forever for an endpoint's name to resolve.
  step "reload_command" {
    file {
      path    = "/etc/systemd/system/${local.unit}.service.d/conn3x.conf"
      content = "[Service]\nExecReload=\nExecReload=/usr/bin/env WG_ENDPOINT_RESOLUTION_RETRIES=2 bash -c '${local.sync}'\n"
    }
  }

  step "service" {
    service {
      name    = local.unit
      running = true
      enabled = true
    }
    on_remove = "delete"
  }

  # The reload comes first, so that invalid peers are restored before a restart takes the interface down.
  handler "reload" {
    restore_on_failure = true

    service {
      name   = local.unit
      action = "reload"
    }
  }

  handler "restart" {
    restore_on_failure = true

    service {
      name   = local.unit
      action = "restart"
    }
  }
}

output "public_keys" {
  description = "The public key of each host, keyed by host name."
  value       = local.public_keys
}
