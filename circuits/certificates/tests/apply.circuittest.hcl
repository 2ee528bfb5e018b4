variable "image" {}

variables {
  authority_host = "web1"
  certificates   = { web = { dns_names = ["web1.example.org", "shop.example.org"], reload = ["tls-server"] } }
}

host "web1" {
  container { image = var.image }
}

run "issues_a_trusted_certificate" {
  variables {
    certificates = { web = { dns_names = ["web1.example.org"], reload = ["tls-server"] } }
  }
  read "verify" {
    query { run = "openssl verify -verify_hostname web1.example.org ${output.files.web.certificate}" }
  }
  assert {
    condition     = endswith(read.verify.stdout, ": OK\n")
    error_message = "The host must trust the certificate."
  }
}

run "reloads_the_server_for_a_new_name" {
  setup "server" {
    command { run = "systemd-run --unit=tls-server openssl s_server -www -port 8443 -cert ${run.issues_a_trusted_certificate.files.web.certificate} -key ${run.issues_a_trusted_certificate.files.web.key}" }
  }
  read "new_name_is_served" {
    wait_for {
      command = "openssl s_client -connect localhost:8443 -verify_return_error -verify_hostname shop.example.org </dev/null"
      timeout = 60
    }
  }
  assert {
    condition     = action.reload["tls-server"] == "run"
    error_message = "The server must be reloaded."
  }
}

run "renews_a_certificate_that_expires_tomorrow" {
  setup "shorten" {
    command {
      cwd = "/var/lib/internal-ca"
      run = <<-EOT
        set -e
        openssl x509 -x509toreq -copy_extensions copy -in issued/web1/web.crt -key /etc/ssl/internal/web.key |
          openssl x509 -req -copy_extensions copy -CA ca.crt -CAkey ca.key -days 1 -out /etc/ssl/internal/web.crt
        cp /etc/ssl/internal/web.crt issued/web1
        systemctl restart tls-server
      EOT
    }
  }
  read "valid_for_89_days" {
    wait_for {
      command = "openssl s_client -connect localhost:8443 -verify_return_error -verify_hostname shop.example.org </dev/null | openssl x509 -noout -checkend ${89 * 86400}"
      timeout = 60
    }
  }
}

run "replaces_a_lost_key" {
  setup "delete" {
    command { run = "rm /etc/ssl/internal/web.key" }
  }
  read "new_certificate_is_served" {
    wait_for {
      command = "openssl s_client -connect localhost:8443 -verify_return_error -verify_hostname shop.example.org </dev/null | openssl x509 | cmp - ${output.files.web.certificate}"
      timeout = 60
    }
  }
  assert {
    condition     = action.certificate["web"] == "update"
    error_message = "A new key needs a new certificate."
  }
}
