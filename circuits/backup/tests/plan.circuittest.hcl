variables {
  repository = "/var/backups/restic/"
  password   = "only-for-tests"
  paths      = ["/home"]
}

host "web1" {
  mock {}
}

run "prunes_and_verifies_by_default" {
  assert {
    condition     = strcontains(step.command.content, "RESTIC_REPOSITORY='/var/backups/restic/web1'\n")
    error_message = "Each host must have its own repository."
  }
  assert {
    condition     = strcontains(step.timer.command, "forget --prune --tag restic-backup --group-by host --keep-daily 7 --keep-last 3 --keep-monthly 12 --keep-weekly 5\n")
    error_message = "Only the snapshots of this backup may be pruned."
  }
  assert {
    condition     = endswith(step.timer.command, "check --read-data-subset 2%")
    error_message = "Each run must verify a part of the data."
  }
}

run "supports_an_append_only_server" {
  variables {
    name           = "offsite"
    repository     = "rest:https://backup.example.org"
    environment    = { RESTIC_REST_USERNAME = "web1", RESTIC_REST_PASSWORD = "only-for-tests" }
    keep           = {}
    verify_percent = 0
  }
  assert {
    condition     = length(regexall(" (forget|check) ", step.timer.command)) == 0
    error_message = "The backup must neither prune nor verify."
  }
  assert {
    condition     = strcontains(step.command.content, "'rest:https://'\"$REST_LOGIN\"'backup.example.org/web1'")
    error_message = "The login must be inserted on the host, because the wrapper is stored in the state."
  }
  assert {
    condition     = output.command == "/usr/local/sbin/restic-offsite" && output.unit == "restic-offsite.service"
    error_message = "The wrapper and the unit must be named after the backup."
  }
}

run "rejects_credentials_in_the_repository" {
  variables {
    repository = "rest:https://web1:secret@backup.example.org"
  }
  expect_failures = [var.repository]
}

run "rejects_invalid_values" {
  variables {
    name           = "Off site"
    repository     = "backups"
    password       = "short"
    environment    = { "AWS-KEY" = "only-for-tests" }
    paths          = ["home"]
    keep           = { daily = 0 }
    verify_percent = 101
  }
  expect_failures = [var.name, var.repository, var.password, var.environment, var.paths, var.keep, var.verify_percent]
}
