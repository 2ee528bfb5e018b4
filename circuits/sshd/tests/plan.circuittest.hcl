host "debian" {
  mock {
    reads = { policy = { stdout = "macs hmac-sha2-512,hmac-sha1\nlogingracetime 10\n" } }
  }
}

run "keeps_the_stricter_values_of_a_host" {
  assert { condition = step.hardening.settings.MACs == "hmac-sha2-512" && step.hardening.settings.LoginGraceTime == "10" }
}

run "hardens_the_server_by_default" {
  assert { condition = step.hardening.settings.PermitRootLogin == "no" }
  assert { condition = step.hardening.settings.PasswordAuthentication == "no" }
  assert { condition = step.hardening.settings.AllowTcpForwarding == "no" }

  assert {
    condition     = length(setintersection(keys(output.settings), ["Port", "AllowUsers", "AllowGroups"])) == 0
    error_message = "An empty list must leave its keyword unset."
  }
}

run "renders_the_variables" {
  variables {
    ports       = [22, 2222]
    allow_users = ["alice", "root"]
    root_login  = "prohibit-password"
    forwarding  = true
    settings    = { LogLevel = "INFO", MACs = null }
    matches     = { sftp = { match = "Group sftp", settings = { ForceCommand = "internal-sftp" } } }
  }

  assert { condition = output.settings.Port == "22\n2222" && output.settings.AllowUsers == "alice root" }
  assert { condition = output.settings.AllowAgentForwarding == "yes" }
  assert { condition = output.settings.LogLevel == "INFO" && !contains(keys(output.settings), "MACs") }
  assert { condition = step.match["sftp"].name == "match-sftp" && step.match["sftp"].match == "Group sftp" }
}

run "rejects_invalid_values" {
  variables {
    ports        = [70000]
    root_login   = "yes"
    allow_users  = [""]
    allow_groups = [""]
    on_remove    = "purge"
  }

  expect_failures = [var.ports, var.root_login, var.allow_users, var.allow_groups, var.on_remove]
}
