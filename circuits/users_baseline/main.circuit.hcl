circuit "users_baseline" {
  on_remove = var.on_remove

  step "supported" {
    assert {
      condition = host.facts.os.family == "debian"
      message   = "This module only supports Debian and Debian-based distributions."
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
      path    = "/etc/profile.d/baseline.sh"
      content = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        umask ${var.umask}
        TMOUT=${ceil(var.idle_minutes * 60)}
        HISTTIMEFORMAT='%F %T '
      EOT
      owner   = "root"
      mode    = "0644"
    }
  }

  step "limits" {
    limits {
      name   = "10-baseline"
      domain = "*"
      hard   = { core = 0, nproc = var.max_processes }
    }
  }

  # Without umask_override, services would be unable to read files that administrators create with sudo.
  step "sudo" {
    sudoers {
      name     = "10-baseline"
      defaults = ["use_pty", "timestamp_timeout=5", "umask=0022", "umask_override"]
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
      path    = "/etc/cron.allow"
      content = join("", formatlist("%s\n", setunion(["root"], var.cron_users)))
      owner   = "root"
      mode    = "0644"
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
