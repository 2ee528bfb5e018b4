circuit "unattended_upgrades" {
  on_remove = var.on_remove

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
      name = "unattended-upgrades"
    }
  }

  # The file is validated because a syntax error in it would break every apt command.
  step "config" {
    file {
      path          = "/etc/apt/apt.conf.d/52conn3x-upgrades"
      content       = <<-EOT
        // Managed by Conn3x: changes by hand are reverted.
        APT::Periodic::Enable "1";
        APT::Periodic::Update-Package-Lists "always";
        APT::Periodic::Unattended-Upgrade "always";
        APT::Periodic::AutocleanInterval "7";
        Unattended-Upgrade::Origins-Pattern { ${join(" ", formatlist("\"%s\";", var.origins))} };
        Unattended-Upgrade::Package-Blacklist { ${join(" ", formatlist("\"%s\";", var.exclude))} };
        Unattended-Upgrade::Remove-Unused-Kernel-Packages "true";
        Unattended-Upgrade::Automatic-Reboot "false";
        ${var.mail == "" ? "" : "Unattended-Upgrade::Mail \"${var.mail}\";\nUnattended-Upgrade::MailReport \"only-on-error\";"}
      EOT
      owner         = "root"
      default_mode  = "0644"
      private_group = "root"
      validate      = "apt-config -c %s dump >/dev/null"
    }
  }

  step "timers" {
    for_each = toset(["apt-daily.timer", "apt-daily-upgrade.timer"])
    service {
      name    = each.key
      masked  = false
      running = true
      enabled = true
    }
  }

  step "schedule" {
    systemd_unit {
      name    = "apt-daily-upgrade.timer"
      drop_in = "schedule"
      content = <<-EOT
        [Timer]
        OnCalendar=
        OnCalendar=${var.schedule}
        RandomizedDelaySec=15min
      EOT
    }
  }

  # The module uses its own timer because Automatic-Reboot does not support weekdays and reboots all hosts at the same
  # time.
  step "reboot_window" {
    for_each = try({
      first = [
        for window in var.reboot_windows : window
        if length(setintersection(window.on, concat(["all", host.name], host.groups))) > 0
      ][0]
    }, {})
    timer {
      name             = "reboot-window"
      description      = "Reboot if an upgrade requires it"
      on_calendar      = each.value.start
      randomized_delay = "${each.value.minutes}min"
      command          = <<-EOT
        [ -e /run/reboot-required ] || exit 0
        if lslocks --noheadings --notruncate --output PATH | grep -q '^/var/lib/dpkg/lock'; then
          echo "Packages are being installed: no reboot in this window." >&2
          exit 1
        fi
        systemctl reboot
      EOT
    }
  }

  # Lists, such as the origins, are extended by other files instead of being replaced.
  module "overrides" {
    source   = "conn3x//overrides"
    path     = step.config.path
    revision = step.config.revision
    settings = { for line in regexall("(?m)^(\\S+) \"(.*)\";$", step.config.content) : line[0] => line[1] }
    files    = "LC_ALL=C ls -d /etc/apt/apt.conf.d/* | grep -E '/[^./]*$|[.]conf$'; echo /etc/apt/apt.conf"
    in_use   = "apt-config dump --format '%f=%v%n'"
  }
}

output "reboot_windows" {
  description = "The start of the reboot window, keyed by host. Hosts without a window are omitted."
  value       = { for key, timer in conn3x_timer.unattended_upgrades__reboot_window : dirname(key) => timer.on_calendar }
}
