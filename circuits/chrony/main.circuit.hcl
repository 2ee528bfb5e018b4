locals {
  sources = coalescelist(
    concat(formatlist("server %s iburst", var.servers), formatlist("pool %s iburst", var.pools)),
    ["pool 2.debian.pool.ntp.org iburst"],
  )

  # chronyc creates a socket in this user's directory and makes it world-writable, so it must not run as root.
  user = "_chrony"
}

circuit "chrony" {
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

  step "existing" {
    when = !var.replace_existing
    query {
      run           = <<-EOT
        ! grep -qs 'Managed by Conn3x' /etc/chrony/chrony.conf && systemctl is-active --quiet chrony || exit 0
        cat /etc/chrony/chrony.conf /etc/chrony/conf.d/*.conf 2>/dev/null | awk '{ $1 = $1 } $1 == "allow"' | grep -vxF "$RULES" || true
      EOT
      environment   = { RULES = join("\n", formatlist("allow %s", var.allow), var.directives) }
      known_in_plan = true
    }
    lifecycle {
      postcondition {
        condition     = self.skipped || self.stdout == ""
        error_message = "chrony would stop serving time to the clients of these rules. Add their networks to allow, or set replace_existing = true.\n${self.skipped ? "" : self.stdout}"
      }
    }
  }

  # Write the options first, because installing the package starts the daemon.
  step "options" {
    file {
      path          = "/etc/default/chrony"
      content       = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        DAEMON_OPTS="-F 1${var.set_clock ? "" : " -x"}"
      EOT
      owner         = "root"
      default_mode  = "0644"
      private_group = "root"
    }
    notify    = [handler.restart]
    on_remove = "keep"
  }

  step "package" {
    package {
      name          = "chrony"
      allow_removal = ["systemd-timesyncd", "ntp", "ntpsec", "openntpd"]
    }
  }

  # Debian's unit only starts if it has the capability to set the clock, so this drop-in removes that condition.
  # The variable only applies without the options file, which is deleted if a failed first installation is restored.
  step "without_clock" {
    when = !var.set_clock
    systemd_unit {
      name    = "chrony.service"
      drop_in = "without-clock"
      content = "[Unit]\nConditionCapability=\n[Service]\nEnvironment=\"DAEMON_OPTS=-F 1 -x\"\n"
    }
    on_remove      = "keep"
    allow_findings = { "reliability/missing-handler" = "The options file has the same flag, and its step restarts chrony." }
  }

  step "config" {
    file {
      path          = "/etc/chrony/chrony.conf"
      content       = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        driftfile /var/lib/chrony/chrony.drift
        ntsdumpdir /var/lib/chrony
        logdir /var/log/chrony
        maxupdateskew 100
        makestep 1 3
        rtcsync
        ${join("\n", concat(local.sources, formatlist("allow %s", var.allow), var.directives))}
      EOT
      owner         = "root"
      default_mode  = "0644"
      private_group = "root"
      validate      = "chronyd -p -f %s >/dev/null"
    }
    notify = [handler.restart]
  }

  step "service" {
    service {
      name    = "chrony"
      running = true
      enabled = true
    }
  }

  handler "restart" {
    expose             = true
    restore_on_failure = true

    service {
      name   = "chrony"
      action = "restart"
    }

    # The calling circuit can notify this handler about files that its directives include.
    check {
      command {
        run = "chronyd -p -f /etc/chrony/chrony.conf >/dev/null"
      }
    }

    # Synchronisation is a separate step, because another restart would only delay it.
    verify {
      wait_for {
        command = "chronyc -n tracking"
        user    = local.user
        timeout = 10
      }
    }
  }

  step "synchronised" {
    description = "waits until the clock is synchronised"

    when       = var.wait_seconds > 0
    depends_on = [handler.restart]
    wait_for {
      command  = "chronyc -n waitsync 1"
      user     = local.user
      timeout  = max(var.wait_seconds, 1)
      triggers = { config = step.config.revision, options = step.options.revision, service = step.service.revision }
    }
  }
}

output "sources" {
  description = "The server and pool directives in chrony.conf."
  value       = local.sources
}
