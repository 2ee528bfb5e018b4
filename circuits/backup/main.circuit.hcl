locals {
  unit      = "restic-${var.name}"
  restic    = "/usr/local/sbin/${local.unit}"
  directory = "/etc/${local.unit}"
  hold_file = "/var/lib/${local.unit}.hold"

  # Before version 0.16.1, restic reads REST server credentials only from the URL. The wrapper script inserts them
  # into the URL on the host.
  rest_login  = join(":", [for part in ["USERNAME", "PASSWORD"] : replace(urlencode(lookup(var.environment, "RESTIC_REST_${part}", "")), "+", "%20")])
  environment = merge(var.environment, { REST_LOGIN = local.rest_login == ":" ? "" : "${local.rest_login}@" })
  repository  = startswith(var.repository, "rest:") ? replace(var.repository, "://", "://'\"$REST_LOGIN\"'") : var.repository

  sources = [for word in concat(formatlist("--exclude=%s", var.exclude), var.paths) : "'${replace(word, "'", "'\\''")}'"]
  paths   = slice(local.sources, length(var.exclude), length(local.sources))
  policy  = [for period, count in var.keep : "--keep-${period} ${count}"]

  script = compact([
    "set -e",
    "[ ! -e ${local.hold_file} ] || { echo 'The repository has backups from an earlier installation. Restore them, and then delete ${local.hold_file}.' >&2; exit 1; }",
    # In a POSIX shell, a pipeline such as "mariadb-dump | gzip" succeeds although the dump has failed.
    var.before == "" ? "" : "bash -e -o pipefail -O inherit_errexit -c '${replace(var.before, "'", "'\\''")}'",
    # This removes only stale locks that were left by crashed runs.
    "${local.restic} unlock",
    "${local.restic} backup --tag ${local.unit} --tag \"machine-$(cat /etc/machine-id)\" --one-file-system ${join(" ", local.sources)}",
    # restic succeeds even if a path is missing. Fail here, so that pruning does not eventually delete every snapshot
    # that contains the path.
    "ls -d ${join(" ", local.paths)} >/dev/null",
    # The tag protects the snapshots of other backups in the same repository.
    # By default, restic also groups snapshots by their paths, so it would keep the snapshots of a previous path list
    # forever.
    length(var.keep) == 0 ? "" : "${local.restic} forget --prune --tag ${local.unit} --group-by host ${join(" ", local.policy)}",
    var.verify_percent == 0 ? "" : "${local.restic} check --read-data-subset ${var.verify_percent}%",
    var.after,
  ])
}

circuit "backup" {
  step "supported" {
    assert {
      condition = true
    }
    lifecycle {
      precondition {
        condition     = host.facts.init_system == "systemd"
        error_message = "This module only supports hosts with systemd."
      }
    }
  }

  step "package" {
    package {
      name = "restic"
    }
  }

  step "directory" {
    directory {
      path  = local.directory
      owner = "root"
      mode  = "0700"
    }
  }

  step "environment" {
    file {
      path           = "${local.directory}/environment"
      secret_content = join("", [for name, value in local.environment : "export ${name}='${replace(value, "'", "'\\''")}'\n"])
      mode           = "0600"
    }
  }

  step "command" {
    file {
      path    = local.restic
      content = <<-EOT
        #!/bin/sh
        # Managed by Conn3x: changes by hand are reverted.
        . ${step.environment.path}
        export RESTIC_REPOSITORY='${trimsuffix(local.repository, "/")}/${host.name}'
        export RESTIC_PASSWORD_FILE=${local.password_file}
        export RESTIC_CACHE_DIR=/var/cache/${local.unit}
        exec restic "$@"
      EOT
      owner   = "root"
      mode    = "0700"
    }
  }

  step "new_key" {
    description = "adds a key for a new password"

    command {
      run                = local.add_key
      unless             = local.has_key
      secret_environment = { PASSWORD = var.password }
      timeout            = 300
    }
  }

  # The validation prevents a working password from being replaced by a password that cannot open the repository.
  step "password" {
    file {
      path           = local.password_file
      secret_content = var.password
      mode           = "0600"
      validate       = "! ${local.restic} --no-lock cat config >/dev/null 2>&1 || ${local.restic} --no-lock --password-file %s cat config"
    }
  }

  # A rebuilt host finds backups before it has its timer. Its empty directories must not become the latest snapshot.
  step "repository" {
    description = "creates the backup repository if it does not exist"

    command {
      run      = <<-EOT
        ${local.restic} --no-lock cat config >/dev/null || exec ${local.restic} init
        [ ! -e /etc/systemd/system/${local.unit}.timer ] || exit 0
        snapshots=$(${local.restic} --no-lock snapshots --json --tag ${local.unit}) || exit
        case $snapshots in *"machine-$(cat /etc/machine-id)"*) ;; *'"time"'*) touch ${local.hold_file} ;; esac
      EOT
      timeout  = 300
      triggers = { command = step.command.revision, environment = step.environment.revision, password = step.password.revision }
    }
  }

  step "timer" {
    timer {
      name             = local.unit
      description      = "Back up with restic"
      on_calendar      = var.schedule
      randomized_delay = "30min"
      persistent       = true
      command          = join("\n", local.script)
    }
  }

  step "priority" {
    systemd_unit {
      name    = "${local.unit}.service"
      drop_in = "background"
      content = <<-EOT
        [Unit]
        Wants=network-online.target
        After=network-online.target

        [Service]
        Nice=10
        IOSchedulingPriority=7
        UMask=0077
      EOT
    }
  }

  step "old_keys" {
    description = "removes the keys of previous passwords"

    command {
      run                = local.remove_old_keys
      unless             = local.has_no_old_keys
      secret_environment = { PASSWORD = var.password }
      timeout            = 300
      triggers           = { key = step.new_key.revision, password = step.password.revision }
    }
  }

  step "shared_keys" {
    query {
      run     = "on_error=0\n${local.find_old_keys}echo $kept"
      timeout = 120
      warning = "A previous password still opens the backups, because other backups in the repository may need its key. Apply the new password to them. If they no longer exist or were renamed, run \"${local.unit} key remove ID\". This concerns"
    }
  }
}

output "command" {
  description = "The path of the wrapper script that runs restic with the host's repository and password."
  value       = local.restic
}

output "unit" {
  description = "The name of the systemd unit that runs the backup. The unit fails if the backup fails."
  value       = "${local.unit}.service"
}
