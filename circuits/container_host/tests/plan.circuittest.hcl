variables {
  containers = {
    app = {
      image    = "registry.example.org/shop/web:1.4"
      volumes  = ["uploads:/srv/uploads", "/etc/shop:/etc/shop:ro"]
      networks = ["shop"]
    }
    thumbnails = {
      image   = "localhost/thumbnails:2"
      volumes = ["uploads:/data"]
    }
  }
  networks = { shop = { internal = true } }
}

host "bookworm" {
  mock { system = "debian-12" }
}

host "trixie" {
  mock { system = "debian-13" }
}

host "jammy" {
  mock { system = "ubuntu-22.04" }
}

host "noble" {
  mock { system = "ubuntu-24.04" }
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "uses_quadlets_where_podman_supports_them" {
  assert {
    condition     = step.container["app"].quadlet == contains(["trixie", "noble", "rocky"], host.name)
    error_message = "Quadlets need Podman 4.4, which Debian 12 and Ubuntu 22.04 do not have."
  }
}

run "creates_volumes_and_networks" {
  hosts = ["bookworm"]
  assert {
    condition     = keys(step.volume) == ["uploads"] && output.volumes == toset(["uploads"])
    error_message = "A shared volume must be created once, and a path on the host is not a volume."
  }
  assert {
    condition     = step.network["shop"].internal
    error_message = "The network must be internal."
  }
  assert {
    condition     = step.container["app"].restart == "always" && contains(step.container["app"].options, "--security-opt=no-new-privileges")
    error_message = "A container must restart, and must not gain privileges."
  }
  assert {
    condition     = action.prune == "skip"
    error_message = "Images must not be deleted by default."
  }
}

run "overrides_the_defaults" {
  hosts = ["trixie"]
  variables {
    quadlets       = false
    prune_schedule = "Sun 03:00"
    secrets        = { app = { API_TOKEN = "only-for-tests" } }
  }
  assert {
    condition     = !step.container["app"].quadlet
    error_message = "The variable must take precedence over the distribution."
  }
  assert {
    condition     = action.prune == "create" && step.prune.on_calendar == "Sun 03:00"
    error_message = "A timer must delete unused images."
  }
  assert {
    condition     = step.container["app"].secret_intact != null && step.container["thumbnails"].secret_intact == null
    error_message = "A secret must reach only its own container."
  }
}

run "rejects_an_image_without_a_registry" {
  hosts = ["bookworm"]
  variables {
    containers = { app = { image = "nginx:1.27" } }
  }
  expect_failures = [var.containers]
}

run "rejects_an_image_without_a_tag" {
  hosts = ["bookworm"]
  variables {
    containers = { app = { image = "registry.example.org:5000/shop/web" } }
  }
  expect_failures = [var.containers]
}

run "rejects_secrets_for_an_unknown_container" {
  hosts = ["bookworm"]
  variables {
    secrets = { ap = { API_TOKEN = "only-for-tests" } }
  }
  expect_failures = [var.secrets]
}
