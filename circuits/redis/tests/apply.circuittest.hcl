variable "image" {}

variables {
  listen      = [hosts.cache1.address]
  password    = "example-password-0123"
  max_memory  = "32m"
  append_only = true
}

host "cache1" {
  container { image = var.image }
}

run "requires_the_password" {
  variables {
    max_memory  = "64mb"
    append_only = false
  }
  read "anonymous" {
    query { run = "redis-cli -h ${host.address} ping" }
  }
  read "write" {
    command { run = "REDISCLI_AUTH=example-password-0123 redis-cli -h ${host.address} set basket full" }
  }
  read "listeners" {
    query { run = "ss -Hltn sport = :6379 | awk '{ print $4 }'" }
  }
  assert {
    condition     = startswith(read.anonymous.stdout, "NOAUTH") && read.write.stdout == "OK\n"
    error_message = "Only clients with the password may send commands."
  }
  assert {
    condition     = read.listeners.stdout == "${host.address}:6379\n"
    error_message = "Redis must listen only on the host's address."
  }
}

run "keeps_the_data_when_append_only_is_enabled" {
  read "basket" {
    query { run = "REDISCLI_AUTH=example-password-0123 redis-cli -h ${host.address} get basket" }
  }
  read "info" {
    query { run = "REDISCLI_AUTH=example-password-0123 redis-cli -h ${host.address} info" }
  }
  assert {
    condition     = handlers == toset(["restart"]) && can(regex("(?s)maxmemory:32000000.*aof_enabled:1", read.info.stdout))
    error_message = "Redis must restart with the new settings."
  }
  assert {
    condition     = read.basket.stdout == "full\n"
    error_message = "The restart lost the data."
  }
}

run "keeps_an_invalid_change_off_the_host" {
  variables {
    settings = { colour = "red" }
  }
  expect_failures = [step.settings]
  read "basket" {
    command { run = "systemctl restart redis-server && REDISCLI_AUTH=example-password-0123 redis-cli -h ${host.address} get basket" }
  }
  assert {
    condition     = read.basket.stdout == "full\n"
    error_message = "Redis must still be able to start."
  }
}

run "repairs_drift" {
  setup "edit" {
    command { run = "sed -i /^include/d /etc/redis/redis.conf; systemctl restart redis-server" }
  }
  read "anonymous" {
    query { run = "redis-cli -h ${host.address} ping" }
  }
  assert {
    condition     = action.include == "update" && startswith(read.anonymous.stdout, "NOAUTH")
    error_message = "The password must be required again."
  }
}
