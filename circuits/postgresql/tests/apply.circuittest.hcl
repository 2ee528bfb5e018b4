variable "image" {}

variables {
  major_version = 15
  listen        = [hosts.db1.address]
  port          = 5544
  settings      = { max_connections = 60, work_mem = "8MB" }
  access        = [{ database = "shop", role = "all", from = "${hosts.db1.address}/32", tls = false }]
  passwords     = { shop = "first", shop_b = "second" }
  databases     = { shop = { owner = "shop", extensions = ["pg_trgm"] } }
  roles = {
    shop   = {}
    shop_b = { member_of = ["shop"], settings = { role = "shop" } }
  }
}

host "db1" {
  container { image = var.image }
}

run "accepts_password_logins" {
  setup "no_recommended_packages" {
    file {
      path    = "/etc/apt/apt.conf.d/lean"
      content = "APT::Install-Recommends false;\n"
    }
  }
  variables {
    listen   = ["localhost"]
    port     = 5432
    settings = { max_connections = 50 }
  }
  read "login" {
    query { run = "PGPASSWORD=first psql -At -h 127.0.0.1 shop shop -c \"SELECT current_setting('max_connections'), current_setting('is_superuser'), similarity('a', 'a')\"" }
  }
  read "wrong_password" {
    query {
      run           = "PGPASSWORD=wrong psql -At -h 127.0.0.1 shop shop -c \"SELECT 1\""
      any_exit_code = true
    }
  }
  read "shared_table" {
    command { run = "PGPASSWORD=second psql -At -h 127.0.0.1 shop shop_b -c \"CREATE TABLE orders AS SELECT 1\" -q && PGPASSWORD=first psql -At -h 127.0.0.1 shop shop -c \"TABLE orders\"" }
  }
  read "starts" {
    query { run = "grep -c 'starting PostgreSQL' /var/log/postgresql/postgresql-15-main.log; systemctl is-active postgresql" }
  }
  assert {
    condition     = read.starts.stdout == "1\nactive\n"
    error_message = "The server must start only once, and the unit of all clusters must be active."
  }
  assert {
    condition     = read.login.stdout == "50|off|1\n"
    error_message = "The role, the setting or the extension is wrong."
  }
  assert {
    condition     = strcontains(read.wrong_password.stderr, "password authentication failed")
    error_message = "A wrong password must be refused."
  }
  assert {
    condition     = read.shared_table.stdout == "1\n"
    error_message = "Both roles must be able to use the same tables."
  }
}

run "restarts_for_a_new_address" {
  read "login" {
    query { run = "PGPASSWORD=first psql -At -h ${host.address} -p 5544 shop shop -c \"SHOW max_connections\"" }
  }
  read "listeners" {
    query { run = "ss -Hltn sport = :5544 | awk '{ print $4 }'" }
  }
  assert {
    condition     = contains(handlers, "restart_if_needed") && read.login.stdout == "60\n"
    error_message = "PostgreSQL must restart with the new settings."
  }
  assert {
    condition     = read.listeners.stdout == "${host.address}:5544\n"
    error_message = "PostgreSQL must listen only on the host's address."
  }
}

run "reverts_drift_and_rotates_a_password_without_a_restart" {
  setup "trust_everyone" {
    command { run = "sed -i s/scram-sha-256/trust/ /etc/postgresql/15/main/pg_hba.conf; systemctl reload postgresql@15-main" }
  }
  setup "record_process" {
    command { run = "head -1 /var/lib/postgresql/15/main/postmaster.pid >/run/postgresql-before" }
  }
  variables {
    settings  = { max_connections = 60, work_mem = "9MB" }
    passwords = { shop = "retired", shop_b = "second" }
  }
  read "old_password" {
    query {
      run           = "PGPASSWORD=first psql -At -h ${host.address} -p 5544 shop shop -c \"TABLE orders\""
      any_exit_code = true
    }
  }
  read "second_role" {
    query { run = "PGPASSWORD=second psql -At -h ${host.address} -p 5544 shop shop_b -c \"SELECT current_setting('work_mem'), * FROM orders\"" }
  }
  read "same_process" {
    query {
      run           = "head -1 /var/lib/postgresql/15/main/postmaster.pid | cmp - /run/postgresql-before"
      any_exit_code = true
    }
  }
  assert {
    condition     = action.access == "update" && strcontains(read.old_password.stderr, "password authentication failed")
    error_message = "The old password must be refused."
  }
  assert {
    condition     = handlers == toset(["reload", "restart_if_needed"]) && read.second_role.stdout == "9MB|1\n" && read.same_process.exit_code == 0
    error_message = "The new work_mem must take effect with only a reload."
  }
}

run "keeps_an_invalid_setting_off_the_host" {
  variables {
    settings  = { work_mem = "lots" }
    passwords = {}
  }
  expect_failures = [step.settings]
  read "login" {
    query { run = "PGPASSWORD=second psql -At -h ${host.address} -p 5544 shop shop_b -c \"SHOW work_mem\"" }
  }
  assert {
    condition     = read.login.stdout == "9MB\n"
    error_message = "PostgreSQL must keep its settings."
  }
}

run "restores_a_setting_that_prevents_the_start" {
  variables {
    # PostgreSQL rejects this level only at its start, because max_wal_senders is not 0.
    settings  = { wal_level = "minimal" }
    passwords = {}
  }
  expect_failures = [handler.restart_if_needed]
  read "login" {
    query { run = "PGPASSWORD=second psql -At -h ${host.address} -p 5544 shop shop_b -c \"SHOW work_mem\"" }
  }
  assert {
    condition     = read.login.stdout == "9MB\n"
    error_message = "PostgreSQL must run with its previous settings."
  }
}

run "refuses_another_major_version" {
  variables {
    major_version = 16
    passwords     = {}
  }
  expect_failures = [step.same_version]
  read "login" {
    query { run = "PGPASSWORD=second psql -At -h ${host.address} -p 5544 shop shop_b -c \"TABLE orders\"" }
  }
  assert {
    condition     = read.login.stdout == "1\n"
    error_message = "The cluster must keep running."
  }
}
