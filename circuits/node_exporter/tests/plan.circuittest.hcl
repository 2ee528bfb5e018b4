host "debian" {
  mock {}
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "renders_arguments_and_labels" {
  hosts = ["debian"]
  variables {
    listen     = "::1"
    collectors = { processes = true, zfs = false }
    labels     = { team = "shop" }
  }
  assert {
    condition     = strcontains(step.arguments.content, "--web.listen-address=[::1]:9100 ")
    error_message = "An IPv6 address must be in brackets."
  }
  assert {
    condition     = strcontains(step.arguments.content, "--collector.processes --no-collector.zfs")
    error_message = "Collectors must be enabled and disabled."
  }
  assert {
    condition     = step.info.content == "conn3x_host_info{host=\"debian\",team=\"shop\"} 1\n"
    error_message = "The metric must have the host's name and the labels."
  }
}

run "rejects_invalid_values" {
  hosts = ["debian"]
  variables {
    listen    = "127.0.0.1:9100"
    port      = 80
    arguments = ["--log.level=info; reboot"]
    labels    = { host = "other" }
  }
  expect_failures = [var.listen, var.port, var.arguments, var.labels]
}

run "rejects_other_systems" {
  hosts           = ["rocky"]
  expect_failures = [step.supported]
}
