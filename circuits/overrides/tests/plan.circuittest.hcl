variables {
  path     = "/etc/app/conf.d/50-own.conf"
  revision = "1"
  settings = { workers = 4, banner = "two\nlines" }
  files    = "ls -d /etc/app/conf.d/*.conf"
  in_use   = "app --print-settings"
}

host "debian" {
  mock {}
}

run "compares_values_of_one_line" {
  assert {
    condition     = step.compare.environment.SETTINGS == "workers=4"
    error_message = "Only values of one line can be compared."
  }
}

run "reads_as_the_owner_of_the_files" {
  variables {
    user = "app"
  }
  assert {
    condition     = strcontains(step.compare.run, "runuser -u app --")
    error_message = "Root must not open files that another user can replace."
  }
}
