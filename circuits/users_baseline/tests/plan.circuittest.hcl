host "debian" {
  mock { system = "debian-12" }
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "leaves_root_and_idle_shells_alone_by_default" {
  hosts = ["debian"]

  assert { condition = strcontains(step.shell.content, "\numask g-w,o-rwx\n") && !strcontains(step.shell.content, "TMOUT") }
  assert { condition = step.cron.content == "root\n" && action.root == "skip" }
}

run "renders_the_variables" {
  hosts = ["debian"]

  variables {
    home_mode    = "0750"
    idle_minutes = 1.5
    cron_users   = ["deploy"]
    su_group     = "wheel"
    lock_root    = true
  }

  assert { condition = step.homes.line == "HOME_MODE 0750" }
  assert { condition = strcontains(step.shell.content, " TMOUT=90\n") }
  assert { condition = step.cron.content == "deploy\nroot\n" }
  assert { condition = step.su.content == "auth requisite pam_wheel.so group=wheel\n" }
  assert { condition = action.root != "skip" && step.root.locked }
}

run "rejects_invalid_values" {
  hosts = ["debian"]

  variables {
    umask         = 027 # Without quotes, this is the number 27.
    home_mode     = "0770"
    idle_minutes  = -1
    max_processes = 10
    su_group      = "a b"
    on_remove     = "purge"
  }

  expect_failures = [var.umask, var.home_mode, var.idle_minutes, var.max_processes, var.su_group, var.on_remove]
}

run "rejects_other_distributions" {
  hosts           = ["rocky"]
  expect_failures = [step.supported]
}
