host "debian" {
  mock {
    facts = { ssh_connection = { client_address = "198.51.100.7", server_port = 2222 } }
    reads = { known_controllers = { stdout = " 192.0.2.7\n" }, ssh_ports = { stdout = "22\n" } }
  }
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "protects_every_ssh_port" {
  hosts = ["debian"]
  assert {
    condition     = strcontains(step.jails.content, "[sshd]\nbackend = systemd\nenabled = true\nport = 22,2222\n")
    error_message = "The sshd jail must read the journal and ban on the ports that sshd uses."
  }
}

run "exempts_the_controller_in_every_jail" {
  hosts = ["debian"]
  variables {
    jails  = { recidive = {} }
    ignore = ["192.0.2.0/24", "2001:db8::1"]
  }
  assert {
    condition     = strcontains(step.jails.content, "controllers = 192.0.2.7 198.51.100.7\n") && strcontains(step.jails.content, "[recidive]\nenabled = true\nignoreip = %(trusted)s\n")
    error_message = "The jail could ban the controller."
  }
}

run "rejects_invalid_values" {
  hosts = ["debian"]
  variables {
    jails     = { sshd = { ignoreip = "192.0.2.1" } }
    ignore    = ["office"]
    max_retry = 0
    ban_time  = "long"
  }
  expect_failures = [var.jails, var.ignore, var.max_retry, var.ban_time]
}

run "rejects_other_systems" {
  hosts           = ["rocky"]
  expect_failures = [step.supported]
}
