locals {
  name      = "conn3x-worker"
  prefix    = "/opt/conn3x-worker"
  directory = "/etc/conn3x-worker"
  home      = "/var/lib/conn3x-worker"

  arguments = concat(
    formatlist("-zone=%s", var.zones),
    ["-allowed-signers=${local.directory}/allowed_signers", "-concurrency=${var.concurrency}", "-listen=${var.listen}:${var.port}"],
    var.require_second_approver ? ["-require-second-approver"] : [],
    var.allow_unencrypted_state ? ["-allow-unencrypted-state"] : [],
  )
}

circuit "worker" {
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

  # The worker verifies signatures with ssh-keygen.
  step "openssh" {
    package {
      name = "openssh-client"
    }
    on_remove = "keep"
  }

  # The Node.js in the archive needs this library.
  step "libatomic" {
    package {
      name = "libatomic1"
    }
    on_remove = "keep"
  }

  step "user" {
    user {
      name        = local.name
      system      = true
      home        = local.home
      create_home = true
      shell       = "/usr/sbin/nologin"
    }
  }

  # A worker starts a process from its installed files for each run, so they must not change while it is running.
  step "stop_for_upgrade" {
    description = "stops the worker before its files change"

    command {
      run      = "! systemctl cat ${local.name} >/dev/null 2>&1 || systemctl stop ${local.name}"
      triggers = { archive = filesha256(var.archive), worker_archive = filesha256(var.worker_archive) }
    }
    notify = [handler.restart]
  }

  step "program" {
    archive {
      name   = "conn3x"
      source = var.archive
      path   = local.prefix
      strip  = 1
    }
    notify = [handler.restart]
  }

  step "worker_package" {
    archive {
      name   = "conn3x-worker"
      source = var.worker_archive
      path   = local.prefix
      strip  = 1
    }
    notify = [handler.restart]
  }

  step "directory" {
    directory {
      path  = local.directory
      owner = "root"
      group = step.user.name
      mode  = "0750"
    }
  }

  # conn3x init records the backend here. The worker cannot change the other files in its directory.
  step "backend_directory" {
    directory {
      path  = "${local.directory}/.conn3x"
      owner = step.user.name
      mode  = "0700"
    }
    on_remove = "keep"
  }

  step "settings" {
    file {
      path    = "${local.directory}/main.circuit.hcl"
      content = var.settings
      owner   = "root"
      mode    = "0644"
    }
    notify = [handler.restart]
  }

  step "allowed_signers" {
    file {
      path    = "${local.directory}/allowed_signers"
      content = join("", [for line in var.allowed_signers : "${trimspace(line)}\n"])
      owner   = "root"
      mode    = "0644"
    }
    allow_findings = { "reliability/missing-handler" = "The worker reads this file for each signature." }
  }

  # Inside double quotes, systemd keeps line breaks and removes the backslash before ", \, ` and $ (systemd.exec(5)).
  step "environment" {
    file {
      path           = "${local.directory}/environment"
      secret_content = join("", [for name, value in var.environment : "${name}=\"${replace(value, "/[\"\\\\`$]/", "\\$0")}\"\n"])
      owner          = "root"
      mode           = "0600"
    }
    notify = [handler.restart]
  }

  step "ssh_directory" {
    directory {
      path  = "${local.home}/.ssh"
      owner = step.user.name
      mode  = "0700"
    }
  }

  # SSH clients try this name by default, and detect the type of the key from its content.
  step "ssh_key" {
    file {
      path           = "${local.home}/.ssh/id_ed25519"
      secret_content = "${trimspace(var.ssh_private_key)}\n"
      owner          = step.user.name
      mode           = "0600"
    }
  }

  step "known_hosts" {
    file {
      path    = "${local.home}/.ssh/known_hosts"
      content = var.known_hosts
      owner   = step.user.name
      mode    = "0644"
    }
  }

  # With KillMode=mixed, only the main process receives SIGTERM, and it lets the running activities finish.
  step "service" {
    systemd_unit {
      name    = "${local.name}.service"
      content = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        [Unit]
        Description=Conn3x worker
        Wants=network-online.target
        After=network-online.target
        StartLimitIntervalSec=0

        [Service]
        User=${step.user.name}
        WorkingDirectory=${local.directory}
        EnvironmentFile=${local.directory}/environment
        ExecStartPre=${local.prefix}/bin/conn3x init -reconfigure
        ExecStart=${local.prefix}/bin/conn3x worker ${join(" ", local.arguments)}
        Restart=always
        RestartSec=5
        KillMode=mixed
        TimeoutStopSec=${var.stop_timeout}
        UMask=0077
        NoNewPrivileges=yes
        PrivateTmp=yes
        ProtectHome=yes
        ProtectSystem=strict
        ReadWritePaths=${local.directory}/.conn3x ${local.home}

        [Install]
        WantedBy=multi-user.target
      EOT
      enabled = true
      running = true
    }
    notify = [handler.restart]
  }

  handler "restart" {
    expose             = true
    restore_on_failure = true

    service {
      name   = local.name
      action = "restart"
    }

    # The worker opens its port only after it has connected to the backend and to Temporal.
    verify {
      wait_for {
        port    = var.port
        timeout = 60
      }
    }
  }
}

output "port" {
  description = "The TCP port of /healthz and /metrics."
  value       = var.port
}
