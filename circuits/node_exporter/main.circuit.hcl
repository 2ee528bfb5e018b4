locals {
  addresses = [for address in [trim(var.listen, "[]")] : address if can(cidrhost("${address}/32", 0)) && !can(regex("^(127\\.|0\\.0\\.0\\.0$|::1?$)", address))]

  textfile_directory = "/var/lib/prometheus/node-exporter"

  arguments = concat(
    ["--collector.textfile.directory=${local.textfile_directory}"],
    [for name, on in var.collectors : "--${on ? "" : "no-"}collector.${name}"],
    var.arguments,
  )

  labels = [for name, value in var.labels : "${name}=\"${replace(value, "/[\"\\\\]/", "\\$0")}\""]
}

circuit "node_exporter" {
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

  # The stock configuration listens on all addresses.
  step "package" {
    package {
      name           = "prometheus-node-exporter"
      start_services = false
    }
  }

  # A private file would not hide a secret, because every user can read the arguments in the process list.
  step "arguments" {
    file {
      path         = "/etc/default/prometheus-node-exporter"
      content      = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        ARGS='--web.listen-address=${can(regex("^[^\\[]*:", var.listen)) ? "[${var.listen}]" : var.listen}:${var.port} ${join(" ", local.arguments)}'
      EOT
      owner        = "root"
      default_mode = "0644"
      validate     = "set -f; . %s && prometheus-node-exporter $ARGS --version"
    }
    notify = [handler.restart]
  }

  step "info" {
    file {
      path          = "${local.textfile_directory}/conn3x.prom"
      content       = "conn3x_host_info{${join(",", concat(["host=\"${host.name}\""], local.labels))}} 1\n"
      default_mode  = "0644"
      private_group = "prometheus"
    }
  }

  # The service fails if it starts before the address of a tunnel or a bridge exists. The + lifts the unit's sandbox.
  step "wait_at_boot" {
    when = length(local.addresses) > 0
    systemd_unit {
      name    = "prometheus-node-exporter.service"
      drop_in = "addresses"
      content = <<-EOT
        [Service]
        ${join("\n", formatlist("ExecStartPre=-+timeout 60 sh -c 'until ip -o address show to %s -tentative | grep -q .; do sleep 1; done'", local.addresses))}
      EOT
    }
  }

  step "service" {
    service {
      name    = "prometheus-node-exporter"
      running = true
      enabled = true
    }
    on_remove = "delete"
  }

  handler "restart" {
    expose             = true
    restore_on_failure = true

    service {
      name   = "prometheus-node-exporter"
      action = "restart"
    }

    verify {
      wait_for {
        port    = var.port
        timeout = 10
      }
    }
  }
}

output "port" {
  description = "The TCP port that the exporter listens on."
  value       = var.port
}

output "textfile_directory" {
  description = "The directory from which the exporter reads additional metrics in *.prom files."
  value       = local.textfile_directory
}
