host "bookworm" {
  mock { system = "debian-12" }
}

host "trixie" {
  mock { system = "debian-13" }
}

host "noble" {
  mock { system = "ubuntu-24.04" }
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "uses_the_distribution_if_it_has_compose" {
  hosts = ["trixie", "noble"]
  assert {
    condition     = step.repository.skipped && contains(step.packages.names, host.name == "noble" ? "docker-compose-v2" : "docker-compose")
    error_message = "Debian 13 and Ubuntu have Compose 2 under different names."
  }
  assert {
    condition     = jsondecode(step.settings.content) == { live-restore = true, log-opts = { max-size = "10m", max-file = "3" } }
    error_message = "Docker requires strings as log options."
  }
}

run "uses_the_vendor_on_debian_12" {
  hosts = ["bookworm"]
  assert {
    condition     = step.repository.url == "https://download.docker.com/linux/debian" && step.repository.suites[0] == "bookworm"
    error_message = "Debian 12 needs Docker's repository."
  }
  assert {
    condition     = contains(step.packages.names, "docker-compose-plugin") && !contains(step.packages.names, "docker.io")
    error_message = "The packages of the two origins conflict."
  }
}

run "uses_the_vendor_on_request" {
  hosts = ["noble"]
  variables {
    origin = "vendor"
  }
  assert {
    condition     = step.repository.url == "https://download.docker.com/linux/ubuntu" && contains(step.packages.names, "docker-ce")
    error_message = "Ubuntu has its own repository."
  }
}

run "keeps_the_log_limits_beside_other_log_options" {
  hosts = ["trixie"]
  variables {
    log_max_size = "50m"
    settings     = { log-opts = { tag = "shop", max-file = "9" } }
  }
  assert { condition = jsondecode(step.settings.content).log-opts == { max-size = "50m", max-file = "9", tag = "shop" } }
}

run "omits_rotation_for_other_log_drivers" {
  hosts = ["trixie"]
  variables {
    settings = { log-driver = "journald", live-restore = false }
  }
  assert {
    condition     = jsondecode(step.settings.content) == { log-driver = "journald", live-restore = false }
    error_message = "Docker does not start if journald receives max-size."
  }
}

run "rejects_compose_1" {
  hosts = ["bookworm"]
  variables {
    origin = "distribution"
  }
  expect_failures = [step.supported]
}

run "rejects_invalid_values" {
  hosts = ["trixie"]
  variables {
    origin        = "snap"
    log_max_size  = "10 MB"
    log_max_files = 0
    settings      = { hosts = ["tcp://0.0.0.0:2375"] }
  }
  expect_failures = [var.origin, var.log_max_size, var.log_max_files, var.settings]
}

run "rejects_other_systems" {
  hosts           = ["rocky"]
  expect_failures = [step.supported]
}
