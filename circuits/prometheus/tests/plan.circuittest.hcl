variables {
  targets     = { web1 = { address = "192.0.2.5" }, web2 = "2001:db8::6" }
  webhook_url = "https://chat.example.org/hooks/alerts"
}

host "debian" {
  mock {}
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "labels_each_target_with_its_name" {
  hosts = ["debian"]
  assert {
    condition = yamldecode(step.config.content).scrape_configs[0].static_configs == [
      { targets = ["192.0.2.5:9100"], labels = { host = "web1" } },
      { targets = ["[2001:db8::6]:9100"], labels = { host = "web2" } },
    ]
    error_message = "Each target must have its address, the exporter's port and its name."
  }
  assert {
    condition     = output.url == "http://127.0.0.1:9090" && strcontains(step.arguments.content, "=127.0.0.1:9090 ")
    error_message = "Prometheus must listen on the loopback address."
  }
}

run "checks_a_certificate_by_name_or_on_hosts" {
  hosts = ["debian"]
  variables {
    certificates = { "a.example.org" = {}, "b.example.org" = { port = 8443, hosts = ["web1"] } }
  }
  assert {
    condition     = yamldecode(step.config.content).scrape_configs[1].static_configs[*].targets[0] == ["a.example.org:443", "192.0.2.5:8443"]
    error_message = "A certificate without hosts must be checked at its own name."
  }
}

run "replaces_and_removes_built_in_alerts" {
  hosts = ["debian"]
  variables {
    rules = { UnitFailed = null, HostDown = { expr = "up < 1", alert_after = 7 } }
  }
  assert {
    condition     = [for rule in yamldecode(step.rules.content).groups[0].rules : rule["for"] if contains(["HostDown", "UnitFailed"], try(rule.alert, ""))] == ["7s"]
    error_message = "Only the replacement must remain."
  }
}

run "rejects_invalid_values" {
  hosts = ["debian"]
  variables {
    webhook_url    = ""
    certificates   = { "a.example.org" = { hosts = ["web9"] } }
    scrape_configs = { node = {} }
    thresholds     = { disk_percent = 100 }
    interval       = 0.5
  }
  expect_failures = [var.webhook_url, var.certificates, var.scrape_configs, var.thresholds, var.interval]
}

run "rejects_other_systems" {
  hosts           = ["rocky"]
  expect_failures = [step.supported]
}
