locals {
  volumes = toset(flatten([
    for container in var.containers : [for mount in container.volumes : split(":", mount)[0] if !startswith(mount, "/")]
  ]))

  first_release_with_quadlets = { debian = 13, ubuntu = 24 }
}

circuit "container_host" {
  step "package" {
    package {
      name = "podman"
    }
  }

  # At boot, this service starts the containers that are not quadlets.
  step "at_boot" {
    service {
      name    = "podman-restart"
      enabled = true
    }
  }

  step "network" {
    for_each = var.networks
    container_network {
      engine   = "podman"
      name     = each.key
      subnets  = each.value.subnets
      internal = each.value.internal
    }
  }

  step "volume" {
    for_each = local.volumes
    container_volume {
      engine = "podman"
      name   = each.key
    }
  }

  step "container" {
    for_each = var.containers
    container {
      engine             = "podman"
      name               = each.key
      image              = each.value.image
      command            = each.value.command
      environment        = each.value.environment
      secret_environment = lookup(var.secrets, each.key, null)
      ports              = each.value.ports
      volumes            = each.value.volumes
      networks           = each.value.networks
      user               = each.value.user
      options            = each.value.options
      restart            = "always"
      quadlet            = coalesce(var.quadlets, host.facts.os.major >= lookup(local.first_release_with_quadlets, host.facts.os.name, 0))
    }
  }

  # A flush of the ruleset, which is part of every restart of nftables, deletes the rules of the running containers.
  # Only a bridge that is not internal has rules.
  step "rules" {
    custom {
      name   = "Podman's firewall rules"
      want   = "in the ruleset"
      read   = <<-EOT
        if podman ps --format '{{.Networks}}' 2>/dev/null | tr , ' ' |
          xargs -r podman network inspect --format '{{.Driver}} {{.Internal}}' 2>/dev/null | grep -qx 'bridge false' &&
          ! grep -rqsE '^\s*firewall_driver\s*=\s*"(none|firewalld)"' /etc/containers &&
          ! { iptables -w -t nat -S; nft list tables; } 2>/dev/null | grep -qiE 'netavark|CNI-'
        then echo missing from the ruleset; else echo in the ruleset; fi
      EOT
      update = "podman network reload --all"
    }
  }

  step "prune" {
    when = var.prune_schedule != null
    timer {
      name             = "podman-prune"
      description      = "Delete unused container images"
      on_calendar      = coalesce(var.prune_schedule, "weekly")
      randomized_delay = "1h"
      command          = "podman image prune --all --force"
    }
  }
}

output "volumes" {
  description = "The names of the volumes that the module creates."
  value       = local.volumes
}
