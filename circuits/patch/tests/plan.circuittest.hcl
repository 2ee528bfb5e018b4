run "reboots_only_if_required" {
  assert {
    condition     = !step.upgrade.security_only && step.upgrade.exclude == null
    error_message = "All packages must be upgraded by default."
  }
  assert {
    condition     = action.reboot == "run" && step.reboot.only_if_required
    error_message = "The host must reboot only if that is required."
  }
  assert {
    condition     = action.healthy == "skip"
    error_message = "No URL may be requested by default."
  }
}

run "always_reboots" {
  variables {
    reboot = "always"
  }
  assert {
    condition     = action.reboot == "run" && !step.reboot.only_if_required
    error_message = "The host must reboot even if that is not required."
  }
}

run "installs_security_updates_and_checks_the_services" {
  variables {
    security_only = true
    exclude       = ["postgresql-*"]
    reboot        = "never"
    services      = ["nginx", "getty@tty1.service"]
    health_url    = "http://localhost:8080/health"
    timeout       = 30
  }
  assert {
    condition     = step.upgrade.security_only && contains(step.upgrade.exclude, "postgresql-*")
    error_message = "The upgrade must be limited to security updates, without the excluded packages."
  }
  assert {
    condition     = action.reboot == "skip"
    error_message = "The host must not reboot."
  }
  assert {
    condition     = length(step.service) == 2 && step.service["nginx"].command == "systemctl is-active 'nginx'"
    error_message = "Each service must be checked, even without a reboot."
  }
  assert {
    condition     = action.healthy == "run" && step.healthy.http == var.health_url && step.healthy.timeout == 30
    error_message = "The URL must be requested until the timeout."
  }
}

run "rejects_invalid_values" {
  variables {
    restart         = "all"
    restart_exclude = ["a b"]
    reboot          = "sometimes"
    services        = ["nginx'; reboot; '"]
  }
  expect_failures = [var.reboot, var.services, var.restart, var.restart_exclude]
}
