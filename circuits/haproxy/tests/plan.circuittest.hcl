variables {
  services = { shop = { port = 8000, check_path = "/health", servers = { web1 = "10.0.1.5:8080" } } }
}

host "debian" {
  mock {}
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "checks_http_servers" {
  hosts = ["debian"]
  assert {
    condition     = strcontains(step.config.content, "option httpchk GET /health") && strcontains(step.config.content, "server web1 10.0.1.5:8080 check")
    error_message = "Each server must have a health check."
  }
  assert {
    condition     = output.ports == toset([8000])
    error_message = "The output must list the service's port."
  }
}

run "passes_tcp_through" {
  hosts = ["debian"]
  variables {
    services = { database = { port = 5432, mode = "tcp", servers = { db1 = "10.0.1.6:5432" } } }
  }
  assert {
    condition     = strcontains(step.config.content, "mode tcp") && !strcontains(step.config.content, "httpchk")
    error_message = "A TCP service must not be checked with HTTP."
  }
}

run "rejects_no_services" {
  hosts = ["debian"]
  variables {
    services = {}
  }
  expect_failures = [var.services]
}

run "rejects_a_server_without_a_port" {
  hosts = ["debian"]
  variables {
    services = { shop = { port = 80, servers = { web1 = "10.0.1.5" } } }
  }
  expect_failures = [var.services]
}

run "rejects_a_shared_port" {
  hosts = ["debian"]
  variables {
    services = { one = { port = 80, servers = {} }, two = { port = 80, servers = {} } }
  }
  expect_failures = [var.services]
}

run "rejects_other_systems" {
  hosts           = ["rocky"]
  expect_failures = [step.supported]
}
