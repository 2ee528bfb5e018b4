variable "image" {}

variables {
  repository = "/var/backups/restic"
  password   = "the backup's password"
  paths      = ["/etc/hostname", "/home"]
}

host "web1" {
  container { image = var.image }
}

run "creates_the_repository" {
  read "repository" {
    query { run = "${output.command} --no-lock cat config && ls /var/backups/restic/web1/config" }
  }
  read "timer" {
    query { run = "systemctl is-active restic-backup.timer" }
  }
  assert {
    condition     = strcontains(read.repository.stdout, "chunker_polynomial") && read.timer.stdout == "active\n"
    error_message = "restic must open the host's repository, and the timer must be active."
  }
}

run "rotates_the_password" {
  variables {
    password = "another password of the backup"
  }
  read "new" {
    query { run = "${output.command} --no-lock cat config" }
  }
  read "old" {
    query {
      run           = "echo \"the backup's password\" | ${output.command} --no-lock --password-file /dev/stdin cat config"
      success_codes = [1, 12]
    }
  }
  assert {
    condition     = strcontains(read.new.stdout, "chunker_polynomial") && strcontains(read.old.stderr, "wrong password")
    error_message = "Only the new password may open the repository."
  }
}

run "repairs_the_timer_and_saves_a_dump" {
  variables {
    paths  = ["/etc/hostname", "/srv/it's a dump"]
    before = "echo 100% >\"/srv/it's a dump\""
  }
  setup "stop_timer" {
    command { run = "systemctl disable --now restic-backup.timer" }
  }
  read "timer" {
    query { run = "systemctl is-active restic-backup.timer && systemctl is-enabled restic-backup.timer" }
  }
  read "backup" {
    command { run = "systemctl start ${output.unit}" }
  }
  read "dump" {
    query { argv = [output.command, "dump", "latest", "/srv/it's a dump"] }
  }
  assert {
    condition     = read.timer.stdout == "active\nenabled\n"
    error_message = "The timer must be started and enabled again."
  }
  assert {
    condition     = read.dump.stdout == "100%\n"
    error_message = "The snapshot must contain the file that the before script wrote."
  }
}
