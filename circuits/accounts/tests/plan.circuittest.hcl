variable "key" {
  default = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGV4YW1wbGUgZXhhbXBsZSBleGFtcGxlIGV4YW1wbGUh"
}

host "web1" {
  mock {}
  groups = ["web"]
}

host "db1" {
  mock { system = "rocky-9" }
}

run "creates_accounts_on_the_selected_hosts" {
  variables {
    people = {
      "alice.b" = { keys = ["${var.key}\n"], sudo = "password" }
      bob       = { keys = [var.key], groups = ["developers"], on = ["web"] }
    }
  }

  assert { condition = action.user["alice.b"] == "create" }
  assert { condition = action.user["bob"] == (host.name == "web1" ? "create" : "skip") }
  assert { condition = step.keys["alice.b"].key == var.key && step.keys["alice.b"].exclusive }
  assert { condition = keys(step.sudo) == ["alice.b"] && !step.sudo["alice.b"].nopasswd }
  assert { condition = join(" ", output.names) == "alice.b bob" }

  assert {
    condition     = step.sudo["alice.b"].name == "person-aliceDOTb"
    error_message = "sudo ignores files whose names contain a dot."
  }
}

run "rejects_root" {
  variables {
    people = { root = { keys = [var.key] } }
  }
  expect_failures = [var.people]
}

run "rejects_an_account_without_keys" {
  variables {
    people = { alice = { keys = [] } }
  }
  expect_failures = [var.people]
}

run "rejects_an_unknown_sudo_mode" {
  variables {
    people = { alice = { keys = [var.key], sudo = "yes" } }
  }
  expect_failures = [var.people]
}

run "rejects_names_that_contradict_people" {
  variables {
    people          = { alice = { keys = [var.key] } }
    absent          = ["alice"]
    password_hashes = { bob = "$6$salt$hash" }
  }
  expect_failures = [var.absent, var.password_hashes]
}
