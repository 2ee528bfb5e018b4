variable "image" {}

variables {
  path               = "/srv/shop"
  owner              = "www-data"
  shared_directories = ["log"]
  build              = ["cp version index.html"]
  migrate            = "cat version >>log/migrations"
  service            = "shop"
  health_check       = { command = "curl -fsS http://localhost:8080/ && id -un >/srv/shop/shared/log/checked-by" }
}

host "web1" {
  container { image = var.image }
}

run "deploys_a_release" {
  variables {
    release = "1.4"
    archive = { url = "http://localhost:8081/shop-1.4.tar", checksum_url = "http://localhost:8081/SHA256SUMS" }
  }
  setup "publish" {
    command { script = file("tests/publish.sh") }
  }
  read "page" {
    query { run = "curl -fsS http://localhost:8080/" }
  }
  read "checked_by" {
    read_file { path = "${output.shared}/log/checked-by" }
  }
  assert {
    condition     = read.page.stdout == "1.4\n"
    error_message = "The service must serve the page that the build created."
  }
  assert {
    condition     = read.checked_by.content == "www-data\n"
    error_message = "The health check must run as the owner, who can modify the release."
  }
}

run "migrates_and_restarts_for_a_new_release" {
  variables {
    release = "1.5"
    archive = { url = "http://localhost:8081/shop-1.5.tar", checksum_url = "http://localhost:8081/SHA256SUMS" }
  }
  read "page" {
    query { run = "curl -fsS http://localhost:8080/" }
  }
  read "migrations" {
    read_file { path = "${output.current}/log/migrations" }
  }
  assert {
    condition     = read.page.stdout == "1.5\n" && contains(handlers, "restart")
    error_message = "The service must be restarted with the new release."
  }
  assert {
    condition     = read.migrations.content == "1.4\n1.5\n"
    error_message = "Each release must be migrated once, and both must share the log directory."
  }
}

run "rebuilds_a_deleted_release" {
  variables {
    release = "1.5"
    archive = { url = "http://localhost:8081/shop-1.5.tar", checksum_url = "http://localhost:8081/SHA256SUMS" }
  }
  setup "delete" {
    command { run = "rm -r /srv/shop/releases/1.5" }
  }
  read "page" {
    query { run = "curl -fsS http://localhost:8080/" }
  }
  assert {
    condition     = read.page.stdout == "1.5\n" && contains(handlers, "restart")
    error_message = "The release must be built again, and the service must be restarted."
  }
}

run "rolls_back_without_a_download_or_a_migration" {
  variables {
    release = "1.4"
    archive = { url = "http://localhost:8081/shop-1.4.tar", checksum_url = "http://localhost:8081/SHA256SUMS" }
  }
  setup "stop_downloads" {
    command { run = "systemctl stop downloads" }
  }
  read "page" {
    query { run = "curl -fsS http://localhost:8080/" }
  }
  read "migrations" {
    read_file { path = "${output.current}/log/migrations" }
  }
  assert {
    condition     = read.page.stdout == "1.4\n"
    error_message = "The service must serve the previous release."
  }
  assert {
    condition     = read.migrations.content == "1.4\n1.5\n"
    error_message = "Neither the rebuild nor the rollback may repeat a migration."
  }
}
