locals {
  arguments = join(" ", coalesce(var.arguments, []))
  reboots   = var.reboot && var.arguments != null
}

circuit "kernel" {
  on_remove = var.on_remove

  # on_remove requires a first step without for_each.
  step "managed" {
    assert {
      condition = true
    }
  }

  # Load modules first, because some kernel parameters only exist while their module is loaded.
  step "module" {
    for_each = var.modules
    kernel_module {
      name    = each.key
      options = each.value
    }
  }

  step "blocked" {
    for_each = var.blocked_modules
    kernel_module {
      name  = each.key
      state = "blocked"
    }
  }

  step "sysctl" {
    for_each = var.sysctl
    sysctl {
      name  = each.key
      value = each.value
    }
  }

  # One step manages both the file and the GRUB menu. Arguments that are missing from the menu therefore count as
  # drift, and removing the step regenerates the menu.
  step "arguments" {
    when = var.arguments != null
    custom {
      name        = "kernel arguments"
      want        = local.arguments
      environment = { FILE = "/etc/default/grub.d/zz-conn3x.cfg" }
      read        = <<-EOT
        [ -e "$FILE" ] || exit 1
        . "$FILE"
        grep -qsF -- "$GRUB_CMDLINE_LINUX" /boot/grub/grub.cfg || printf 'not in grub.cfg: '
        echo $GRUB_CMDLINE_LINUX
      EOT
      update      = <<-EOT
        set -e
        command -v update-grub || { echo "Kernel arguments need GRUB, and this host has no update-grub." >&2; exit 1; }
        mkdir -p /etc/default/grub.d
        printf 'GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX %s"\n' "$CONN3X_WANT" >"$FILE.new"
        mv "$FILE.new" "$FILE"
        update-grub

        has() { case " $1 " in *" $2 "*) echo yes ;; *) echo no ;; esac; }
        running=$(cat /proc/cmdline)
        for argument in $CONN3X_WANT $CONN3X_PRESENT; do
          [ "$(has "$running" "$argument")" = "$(has "$CONN3X_WANT" "$argument")" ] || touch /run/reboot-required
        done
      EOT
      delete      = "rm \"$FILE\" && update-grub && touch /run/reboot-required"
    }
  }

  step "reboot" {
    when = local.reboots
    reboot {
      only_if_required = true
      triggers         = { arguments = step.arguments.revision }
    }
  }

  step "in_effect" {
    description = "checks that the host booted with the kernel arguments"

    when = local.reboots
    command {
      run      = <<-EOT
        for argument in ${local.arguments}; do
          tr ' ' '\n' </proc/cmdline | grep -qxF "$argument" || { echo "The host booted without $argument." >&2; exit 1; }
        done
      EOT
      triggers = { reboot = step.reboot.revision }
    }
  }
}

output "boot_ids" {
  description = "The boot ID after the last reboot by this module, keyed by host. The value is null if the module has not rebooted the host."
  value       = { for name, reboot in conn3x_reboot.kernel__reboot : name => reboot.boot_id }
}
