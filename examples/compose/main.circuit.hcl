locals {
  # Each site runs its own copy of the application.
  sites = {
    shop    = { domain = "shop.example.org", port = 8001 }
    staging = { domain = "staging.example.org", port = 8002 }
  }
}

circuit "application" {
  hosts = { web1 = { address = "192.0.2.5", user = "deploy", become = true } }

  module "firewall" {
    source = "conn3x//firewall"
    allow  = { web = { ports = [80, 443], from = ["anywhere"] } }
  }

  module "docker" {
    source = "conn3x//docker"
  }

  step "project" {
    for_each = local.sites
    compose {
      name        = each.key
      directory   = "/srv/${each.key}"
      content     = file("${path.module}/compose.yaml")
      environment = { TITLE = each.key, PORT = each.value.port }
    }
  }

  module "acme" {
    source       = "conn3x//acme"
    certificates = { for name, site in local.sites : name => { dns_names = [site.domain] } }
  }

  module "nginx" {
    source = "conn3x//nginx"
    sites = { for name, site in local.sites : name => {
      names = [site.domain]
      proxy = "http://127.0.0.1:${site.port}"
      tls   = module.acme.files[name]
    } }
  }
}
