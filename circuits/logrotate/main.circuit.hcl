locals {
  files = { for name in keys(var.logs) : name => "/etc/logrotate.d/${name}" }

  # Compression is delayed because a program may write to the newest rotated file until it reopens its log.
  directives = {
    for name, log in var.logs : name => concat(
      [log.frequency, "rotate ${log.count}"],
      log.compress ? ["compress", "delaycompress"] : ["nocompress"],
      ["missingok", "notifempty", "create"],
      log.owner == null ? [] : ["su ${log.owner} ${coalesce(log.group, log.owner)}"],
      log.directives,
      log.postrotate == null ? [] : ["sharedscripts", "postrotate\n${chomp(log.postrotate)}", "endscript"],
    )
  }
}

circuit "logrotate" {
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

  step "package" {
    package {
      name = "logrotate"
    }
  }

  step "config" {
    for_each = var.logs
    file {
      path    = local.files[each.key]
      content = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        ${join(" ", formatlist("\"%s\"", each.value.paths))} {
          ${join("\n  ", local.directives[each.key])}
        }
      EOT
      owner   = "root"
      mode    = "0644"

      # The file needs the global settings, such as Ubuntu's "su root adm". The output is searched because logrotate
      # exits with status 0 after an unknown directive.
      validate = <<-EOT
        globals=$(mktemp) || exit
        trap 'rm "$globals"' EXIT
        grep -v '^include' /etc/logrotate.conf >"$globals"
        ! logrotate --debug "$globals" %s 2>&1 | grep -E '^error:|unknown option' >&2
      EOT
    }
    notify = [handler.check]
  }

  step "timer" {
    service {
      name    = "logrotate.timer"
      running = true
      enabled = true
    }
  }

  # A log that is listed in two files is only detected in the complete configuration. The check waits for all files, so
  # that one apply can move a path to another set.
  handler "check" {
    description = "checks that no log is rotated twice"

    restore_on_failure = true

    command {
      run = "! logrotate --debug /etc/logrotate.conf 2>&1 | grep 'duplicate log entry' >&2"
    }
  }
}

output "files" {
  description = "The path of the configuration file of each log set."
  value       = local.files
}
