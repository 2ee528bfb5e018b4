variables {
  certificates = { shop = { dns_names = ["www.example.org", "Example.org"] } }
}

host "debian" {
  mock {}
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "requests_a_certificate_from_lets_encrypt" {
  hosts = ["debian"]
  assert {
    condition     = startswith(step.certificate["shop"].want, "example.org\nwww.example.org\n")
    error_message = "The order and the case of the names must not cause a new request."
  }
  assert {
    condition     = step.certificate["shop"].environment.SERVER == "https://acme-v02.api.letsencrypt.org/directory"
    error_message = "The default authority must be Let's Encrypt."
  }
  assert {
    condition     = can(regex("deploy:shop\\)\\s+for unit in nginx apache2 haproxy;", step.hook.content))
    error_message = "A renewal must reload the web server."
  }
  assert {
    condition     = can(regex("umask 077; : >>/run/acme.lock\\)\\s+flock /run/acme.lock ", step.certificate["shop"].update))
    error_message = "Only root may be able to hold the lock."
  }
  assert {
    condition     = output.files.shop.certificate == "/etc/letsencrypt/live/shop/fullchain.pem"
    error_message = "The output must have the path of the certificate with its chain."
  }
}

run "rejects_invalid_values" {
  hosts = ["debian"]
  variables {
    certificates = { shop = { dns_names = ["*.example.org"] } }
    server       = "letsencrypt"
  }
  expect_failures = [var.certificates, var.server]
}

run "rejects_other_systems" {
  hosts           = ["rocky"]
  expect_failures = [step.supported]
}
