circuit "patch" {
  step "upgrade" {
    package_upgrade {
      security_only            = var.security_only
      exclude                  = var.exclude
      allow_removal            = var.allow_removal
      report_outdated_services = true
      # Package lists that are an hour old, as the default allows, may lack the fix that prompted this run.
      cache_valid_time = 300
    }
  }

  # The host is checked even if nothing was upgraded, so that a run that failed before the reboot can be repeated.
  step "reboot" {
    when = var.reboot != "never"
    reboot {
      only_if_required = var.reboot == "if_required"
      timeout          = var.timeout
      triggers         = { upgrade = step.upgrade.revision }
    }
  }

  step "needrestart" {
    when = var.restart == "outdated" && host.facts.package_manager == "apt"
    package {
      name               = "needrestart"
      install_recommends = false
    }
  }

  # After a reboot, no service is outdated. A command that is skipped does not begin the caller's maintenance.
  step "restart" {
    description = "restarts the services that run old code"

    when = var.restart == "outdated" && host.facts.package_manager == "apt"
    command {
      run            = "eval \"$FUNCTIONS\"; restart_outdated"
      only_if        = "eval \"$FUNCTIONS\"; has_outdated"
      environment    = { FUNCTIONS = local.restart_functions }
      stderr_warning = "Outdated services were restarted"
      timeout        = var.timeout
      triggers       = { upgrade = step.upgrade.revision }
    }
  }

  step "service" {
    description = "waits until the service is active"

    for_each = var.services
    wait_for {
      command  = "systemctl is-active '${each.key}'"
      timeout  = var.timeout
      triggers = { upgrade = step.upgrade.revision }
    }
  }

  step "healthy" {
    when = var.health_url != null
    wait_for {
      # The settings of a skipped step are still validated, so it needs a URL.
      http      = coalesce(var.health_url, "http://localhost/")
      http_from = var.health_url_from
      timeout   = var.timeout
      triggers  = { upgrade = step.upgrade.revision }
    }
  }
}

output "package_changes" {
  description = "The package changes on each host, such as \"upgrade curl 7.88.1-10 -> 7.88.1-11\", by host name."
  value       = { for name, upgrade in conn3x_package_upgrade.patch__upgrade : name => upgrade.package_changes }
}
