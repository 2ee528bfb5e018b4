variables {
  path    = "/srv/shop"
  release = "1.4"
  owner   = "www-data"
  git     = { url = "https://example.com/shop.git" }
}

host "web1" {
  mock {}
}

host "web2" {
  mock {}
}

run "deploys_a_static_site_from_git" {
  assert {
    condition     = keys(step.package) == ["git"]
    error_message = "Only Git must be installed."
  }
  assert {
    condition     = step.current.path == output.current && step.current.target == "releases/1.4" && output.directory == "/srv/shop/releases/1.4"
    error_message = "The link must point to the release."
  }
  assert {
    condition     = action.service == "skip" && length(handlers) == 0 && action.healthy == "run"
    error_message = "Without a service, the health check must run without a restart."
  }
}

run "restarts_a_service_from_a_zip_archive" {
  variables {
    git          = null
    archive      = { url = "https://example.com/shop-1.4.zip?raw=1", checksum = "sha256:${sha256("1.4")}" }
    service      = "shop"
    health_check = { port = 8080 }
  }
  assert {
    condition     = keys(step.package) == ["curl", "unzip"]
    error_message = "The programs that download and extract the archive must be installed."
  }
  assert {
    condition     = contains(handlers, "restart") && action.healthy == "skip"
    error_message = "The restart must include the only health check."
  }
}

run "migrates_on_the_first_host" {
  variables {
    migrate = "bin/migrate"
  }
  assert {
    condition     = contains(keys(step), "migrate") == (host.name == "web1")
    error_message = "Only the first host may run the migration."
  }
  assert {
    hosts         = ["web1"]
    condition     = step.migrate["1.4"].user == "www-data" && step.migrate["1.4"].cwd == "/srv/shop/releases/1.4"
    error_message = "The migration must run as the owner, in the new release."
  }
}

run "rejects_two_sources" {
  variables {
    archive = { source = "shop-1.4.tar.gz" }
  }
  expect_failures = [var.archive]
}

run "rejects_invalid_values" {
  variables {
    path           = "/srv"
    release        = "../1.4"
    service_action = "stop"
    health_check   = { http = "http://localhost:8080/health", port = 8080 }
    keep           = 1
  }
  expect_failures = [var.path, var.release, var.service_action, var.health_check, var.keep]
}
