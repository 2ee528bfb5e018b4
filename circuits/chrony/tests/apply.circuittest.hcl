variable "image" {}

# Containers share the clock of the machine that runs them.
variables {
  set_clock = false
}

host "server" {
  container { image = var.image }
}

host "client" {
  container { image = var.image }
}

run "serves_time" {
  hosts = ["server"]

  variables {
    allow        = ["${hosts.client.address}/32"]
    directives   = ["local stratum 1"]
    wait_seconds = 0
  }

  read "access" {
    query { run = "chronyc accheck ${hosts.client.address}; chronyc accheck 192.0.2.1" }
  }

  assert { condition = can(regex("allowed\n.*denied", read.access.stdout)) }
}

run "synchronises_without_setting_the_clock" {
  hosts = ["client"]

  variables {
    servers = ["${hosts.server.address} minpoll -2 maxpoll -2"]
  }

  read "tracking" {
    query { run = "chronyc -n tracking" }
  }

  read "process" {
    query { run = "pgrep -ao chronyd" }
  }

  assert { condition = can(regex("(?s)Stratum +: 2\n.*Leap status +: Normal", read.tracking.stdout)) }
  assert { condition = endswith(read.process.stdout, " -x\n") }
}

run "repairs_drift" {
  hosts = ["client"]

  variables {
    servers = ["${hosts.server.address} minpoll -2 maxpoll -2"]
  }

  setup "remove_server" {
    command { run = "sed -i /^server/d /etc/chrony/chrony.conf; systemctl restart chrony" }
  }

  read "tracking" {
    query { run = "chronyc -n tracking" }
  }

  assert { condition = action.config == "update" && handlers == toset(["restart"]) }
  assert { condition = can(regex("(?s)Stratum +: 2\n.*Leap status +: Normal", read.tracking.stdout)) }
}

run "restarts_after_a_change" {
  hosts = ["client"]

  variables {
    servers = ["${hosts.server.address} minpoll -2 maxpoll -2"]
    allow   = ["192.0.2.0/24"]
  }

  read "access" {
    query { run = "chronyc accheck 192.0.2.1; chronyc accheck 192.0.3.1" }
  }

  assert { condition = handlers == toset(["restart"]) && can(regex("allowed\n.*denied", read.access.stdout)) }
}
