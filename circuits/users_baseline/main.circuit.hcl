locals {
  # The symbolic form only removes permissions, so a stricter umask of the host stays.
  permissions = ["", "x", "w", "wx", "r", "rx", "rw", "rwx"]
  umask       = "g-${local.permissions[substr(var.umask, 1, 1)]},o-${local.permissions[substr(var.umask, 2, 1)]}"
  idle_time   = ceil(var.idle_minutes * 60)

  # A shorter or read-only timeout stays. Assigning to a read-only variable would end a POSIX shell.
  set_timeout = "{ [ \"$${TMOUT:-0}\" -gt 0 ] && [ \"$TMOUT\" -lt ${local.idle_time} ]; } 2>/dev/null || ! (TMOUT=0) 2>/dev/null || TMOUT=${local.idle_time}"
}

circuit "users_baseline" {
  on_remove = var.on_remove

  locals {
    has_umask    = can(regex("(?m)^\\s*UMASK\\s+0?0[0-7]7|^[^#\\n]*umask\\s*=\\s*0?0[0-7]7", step.policy.stdout))
    sudo_minutes = min(5, [for match in regexall("(?m)^[^#\\n]*timestamp_timeout\\s*=\\s*([\\d.]+)", step.policy.stdout) : match[0]]...)
    processes    = min(var.max_processes, [for match in regexall("(?m)^\\s*\\*\\s+(?:hard|-)\\s+nproc\\s+(\\d+)", step.policy.stdout) : match[0]]...)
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

  # The module's files are read after these, so they must not loosen their values.
  step "policy" {
    query {
      run           = "grep -shE --exclude='10-baseline*' 'UMASK|umask|timestamp_timeout|nproc' /etc/login.defs /etc/sudoers /etc/sudoers.d/* /etc/security/limits.conf /etc/security/limits.d/*.conf | grep -v '^ *#' || true"
      known_in_plan = true
    }
  }

  step "homes" {
    line {
      path   = "/etc/login.defs"
      regexp = "^HOME_MODE\\s"
      line   = "HOME_MODE ${var.home_mode}"
    }
  }

  step "shell" {
    file {
      path         = "/etc/profile.d/baseline.sh"
      content      = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        umask ${local.umask}
        ${local.idle_time > 0 ? local.set_timeout : ""}
        HISTTIMEFORMAT='%F %T '
      EOT
      owner        = "root"
      default_mode = "0644"
    }
  }

  step "limits" {
    limits {
      name   = "10-baseline"
      domain = "*"
      hard   = { nproc = local.processes }
    }
  }

  # The last file wins, and Debian 13 allows core dumps in 10-coredump-debian.conf.
  step "core" {
    limits {
      name   = "99-baseline-core"
      domain = "*"
      hard   = { core = 0 }
    }
  }

  # Without umask_override, services would be unable to read files that administrators create with sudo.
  step "sudo" {
    sudoers {
      name     = "10-baseline"
      defaults = concat(["use_pty", "timestamp_timeout=${local.sudo_minutes}"], local.has_umask ? [] : ["umask=0022", "umask_override"])
    }
  }

  step "su" {
    block {
      path         = "/etc/pam.d/su"
      name         = "baseline"
      content      = "auth requisite pam_wheel.so group=${var.su_group}\n"
      insert_after = "^auth\\s+sufficient\\s+pam_rootok"
    }
  }

  step "cron" {
    file {
      path         = "/etc/cron.allow"
      content      = join("", formatlist("%s\n", setunion(["root"], var.cron_users)))
      owner        = "root"
      default_mode = "0644"
    }
  }

  step "root" {
    when = var.lock_root
    user {
      name   = "root"
      locked = true
    }
  }
}

output "su_group" {
  description = "The group whose members are allowed to use su."
  value       = var.su_group
}
