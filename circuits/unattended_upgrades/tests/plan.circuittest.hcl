host "web1" {
  mock { system = "debian-12" }
  groups = ["canary"]
}

host "web2" {
  mock { system = "ubuntu-24.04" }
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "never_reboots_by_default" {
  hosts = ["web1", "web2"]

  assert { condition = length(output.reboot_windows) == 0 }
  assert { condition = strcontains(step.config.content, "Automatic-Reboot \"false\";") }
  assert { condition = strcontains(step.schedule.content, "\nOnCalendar=02:00\n") }
}

run "gives_each_host_its_first_matching_window" {
  hosts = ["web1", "web2"]

  variables {
    exclude        = ["postgresql-", "redis"]
    reboot_windows = [{ start = "Tue 04:00", on = ["canary"] }, { start = "Thu 04:00", minutes = 120 }]
  }

  assert { condition = output.reboot_windows == { web1 = "Tue 04:00", web2 = "Thu 04:00" } }
  assert { condition = step.reboot_window["first"].randomized_delay == (host.name == "web1" ? "60min" : "120min") }
  assert { condition = strcontains(step.config.content, "Package-Blacklist { \"postgresql-\"; \"redis\"; };") }
}

run "rejects_invalid_values" {
  hosts = ["web1"]

  variables {
    origins        = ["backports"]
    exclude        = ["*-dev"]
    mail           = "\"root\""
    reboot_windows = [{ start = "04:00", minutes = 0 }]
    on_remove      = "purge"
  }

  expect_failures = [var.origins, var.exclude, var.mail, var.reboot_windows, var.on_remove]
}

run "rejects_other_distributions" {
  hosts           = ["rocky"]
  expect_failures = [step.supported]
}
