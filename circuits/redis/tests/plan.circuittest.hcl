host "debian" {
  mock {}
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "listens_on_loopback_by_default" {
  hosts = ["debian"]
  assert {
    condition     = strcontains(step.settings.content, "bind 127.0.0.1 -::1\n") && strcontains(step.settings.content, "protected-mode yes\n")
    error_message = "Redis must not be reachable over the network by default."
  }
  assert {
    condition     = action.first_log == "skip"
    error_message = "The append-only file must not be written by default."
  }
}

run "writes_the_append_only_file_before_the_restart" {
  hosts = ["debian"]
  variables {
    append_only = true
  }
  assert {
    condition     = action.first_log == "run" && strcontains(step.settings.content, "appendonly yes\n")
    error_message = "Redis would restart without its data."
  }
}

run "requires_a_password_on_the_network" {
  hosts = ["debian"]
  variables {
    listen = ["0.0.0.0"]
  }
  expect_failures = [var.password]
}

run "rejects_a_password_in_settings" {
  hosts = ["debian"]
  variables {
    settings = { masterauth = "stored-in-the-state" }
  }
  expect_failures = [var.settings]
}

run "rejects_invalid_values" {
  hosts = ["debian"]
  variables {
    port       = 80
    max_memory = "lots"
    eviction   = "oldest"
  }
  expect_failures = [var.port, var.max_memory, var.eviction]
}

run "rejects_a_short_password" {
  hosts = ["debian"]
  variables {
    password = "short"
  }
  expect_failures = [var.password]
}

run "rejects_other_systems" {
  hosts           = ["rocky"]
  expect_failures = [step.supported]
}
