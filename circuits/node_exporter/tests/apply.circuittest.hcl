variable "image" {}

variables {
  listen = hosts.web1.address
  port   = 9200
  labels = { team = "a \"b\"" }
}

host "web1" {
  container { image = var.image }
}

run "serves_metrics" {
  setup "no_recommended_packages" {
    file {
      path    = "/etc/apt/apt.conf.d/lean"
      content = "APT::Install-Recommends false;\n"
    }
  }
  setup "curl" {
    package { name = "curl" }
  }
  variables {
    listen     = ""
    port       = 9100
    collectors = { processes = true }
  }
  read "metrics" {
    query { run = "curl -sS localhost:9100/metrics | grep -e ^conn3x -e ^node_processes_" }
  }
  assert {
    condition     = startswith(read.metrics.stdout, "conn3x_host_info{host=\"web1\",team=\"a \\\"b\\\"\"} 1\n")
    error_message = "The labels must be exported, with their quotes escaped."
  }
  assert {
    condition     = strcontains(read.metrics.stdout, "node_processes_")
    error_message = "The processes collector must be enabled."
  }
}

run "restarts_for_a_new_address" {
  read "listeners" {
    query { run = "ss -Hltn sport = :9200 | awk '{ print $4 }'" }
  }
  assert {
    condition     = handlers == toset(["restart"]) && read.listeners.stdout == "${host.address}:9200\n"
    error_message = "The exporter must listen only on the host's address."
  }
}

run "keeps_an_unknown_collector_off_the_host" {
  variables {
    collectors = { proceses = true }
  }
  expect_failures = [step.arguments]
  read "metrics" {
    query { run = "curl -sS ${host.address}:9200/metrics | grep -c ^conn3x" }
  }
  assert {
    condition     = read.metrics.stdout == "1\n"
    error_message = "The exporter must keep running."
  }
}

run "repairs_drift" {
  setup "disable" {
    command { run = "systemctl disable --now prometheus-node-exporter" }
  }
  read "metrics" {
    wait_for {
      command = "systemctl is-enabled prometheus-node-exporter && curl -sS ${host.address}:9200/metrics | grep ^conn3x"
      timeout = 60
    }
  }
  assert {
    condition     = action.service == "update"
    error_message = "The exporter must be enabled and started."
  }
}
