variables {
  address   = "192.0.2.10"
  interface = "eth1"
}

host "first" {
  mock { system = "debian-12" }
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "tracks_the_services_and_starts_after_them" {
  hosts = ["first"]

  variables {
    services = ["haproxy", "shop.socket"]
  }

  assert { condition = strcontains(step.config.content, "is-active --quiet haproxy.service\"") }
  assert { condition = strcontains(step.config.content, "track_script {\n    service_0\n    service_1\n  }") }
  assert { condition = strcontains(step.handover.content, " haproxy.service shop.socket\n") }
}

run "rejects_invalid_values" {
  hosts = ["first"]

  variables {
    address   = "192.0.2.10/24"
    services  = ["haproxy; reboot"]
    router_id = 256
  }

  expect_failures = [var.address, var.services, var.router_id]
}

run "rejects_an_address_outside_the_networks_of_the_host" {
  hosts = ["first"]

  variables {
    address   = "203.0.113.10"
    interface = null
  }

  expect_failures = [step.config]
}

run "rejects_other_distributions" {
  hosts           = ["rocky"]
  expect_failures = [step.supported]
}
