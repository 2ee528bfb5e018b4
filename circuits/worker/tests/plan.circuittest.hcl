variables {
  archive         = "tests/archive.txt"
  worker_archive  = "tests/archive.txt"
  settings        = "# The backend, encryption and fleet blocks.\n"
  allowed_signers = ["ops@example.org ssh-ed25519 AAAAC3Nz\n", "ci@example.org ssh-ed25519 AAAAC3Ny"]
  ssh_private_key = "only-for-tests"
  known_hosts     = "@cert-authority *.example.org ssh-ed25519 AAAAC3Nx\n"
}

host "debian" {
  mock { system = "debian-12" }
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "has_safe_defaults" {
  hosts = ["debian"]
  assert {
    condition     = strcontains(step.service.content, "conn3x worker -zone=default -allowed-signers=/etc/conn3x-worker/allowed_signers -concurrency=1 -listen=127.0.0.1:9464\n")
    error_message = "The worker must listen only on the loopback address, and must require an encrypted state."
  }
  assert {
    condition     = strcontains(step.service.content, "\nUser=conn3x-worker\n")
    error_message = "The worker must not run as root."
  }
  assert {
    condition     = step.allowed_signers.content == "ops@example.org ssh-ed25519 AAAAC3Nz\nci@example.org ssh-ed25519 AAAAC3Ny\n"
    error_message = "The file must have one line for each signer."
  }
  assert {
    condition     = step.allowed_signers.owner == "root" && step.settings.owner == "root" && step.directory.owner == "root"
    error_message = "The worker must not be able to change its signers or its settings."
  }
  assert {
    condition     = alltrue([for file in [step.environment, step.ssh_key] : file.mode == "0600" && file.content == null])
    error_message = "Secrets must be readable only by their owner, and must not be in the state."
  }
  assert {
    condition     = contains(handlers, "restart")
    error_message = "The worker must be restarted, which also checks its port."
  }
}

run "passes_the_options" {
  hosts = ["debian"]
  variables {
    zones                   = ["eu", "dmz"]
    concurrency             = 4
    listen                  = hosts.debian.address
    port                    = 9500
    require_second_approver = true
    allow_unencrypted_state = true
    stop_timeout            = 60
  }
  assert {
    condition = alltrue([
      for option in ["-zone=eu -zone=dmz", "-concurrency=4", "-listen=${host.address}:9500", "-require-second-approver", "-allow-unencrypted-state"] :
      strcontains(step.service.content, " ${option}")
    ])
    error_message = "Each variable must become an option of the worker."
  }
  assert {
    condition     = strcontains(step.service.content, "\nTimeoutStopSec=60\n") && output.port == 9500
    error_message = "The unit must have the timeout, and the output must have the port."
  }
}

run "rejects_other_distributions" {
  hosts           = ["rocky"]
  expect_failures = [step.supported]
}

run "rejects_invalid_values" {
  hosts = ["debian"]
  variables {
    allowed_signers = ["ssh-ed25519 AAAAC3Nz"]
    environment     = { "1PASSWORD" = "only-for-tests" }
    zones           = ["eu west"]
    concurrency     = 1.5
    listen          = "127.0.0.1:9464"
    port            = 443
    stop_timeout    = 0
  }
  expect_failures = [var.allowed_signers, var.environment, var.zones, var.concurrency, var.listen, var.port, var.stop_timeout]
}
