locals {
  directory           = "/etc/ssl/${var.authority_name}"
  authority_directory = "/var/lib/${var.authority_name}-ca"
}

circuit "certificates" {
  step "supported" {
    assert {
      condition = true
    }
    lifecycle {
      precondition {
        condition     = host.facts.os.family == "debian"
        error_message = "This module only supports Debian and Debian-based distributions."
      }
    }
  }

  step "package" {
    package {
      names = ["openssl", "ca-certificates"]
    }
  }

  step "authority" {
    run_once = true
    run_on   = var.authority_host
    certificate {
      path        = "${local.authority_directory}/ca.crt"
      key_path    = "${local.authority_directory}/ca.key"
      key_owner   = "root"
      key_mode    = "0600"
      common_name = "${var.authority_name} CA"
      is_ca       = true
    }
    on_remove = "keep"
  }

  step "authority_copy" {
    file {
      path    = "${local.directory}/ca.crt"
      content = step.authority.pem
      owner   = "root"
      mode    = "0644"
    }
  }

  # This is a custom step instead of a file with a handler, because the CA bundle must also be rebuilt when the module
  # is removed.
  step "trust" {
    when = var.trust
    custom {
      name   = "/usr/local/share/ca-certificates/${var.authority_name}.crt"
      want   = step.authority.pem
      read   = "cat /etc/ssl/certs/${var.authority_name}.pem"
      update = "umask 022 && cat >\"$CONN3X_NAME\" && update-ca-certificates && openssl rehash /etc/ssl/certs"
      delete = "rm \"$CONN3X_NAME\" && update-ca-certificates --fresh"
    }
  }

  step "request" {
    for_each = var.certificates
    certificate {
      request     = true
      path        = "${local.directory}/${each.key}.csr"
      key_path    = "${local.directory}/${each.key}.key"
      key_owner   = "root"
      key_group   = each.value.key_group
      key_mode    = "0640"
      common_name = host.name
    }
    on_remove = "delete"
  }

  step "signed" {
    for_each = var.certificates
    run_on   = var.authority_host
    certificate {
      path         = "${local.authority_directory}/issued/${host.name}/${each.key}.crt"
      csr          = step.request[each.key].pem
      ca_path      = step.authority.path
      ca_key_path  = step.authority.key_path
      common_name  = coalesce(each.value.dns_names, [host.name])[0]
      dns_names    = coalesce(each.value.dns_names, [host.name])
      ip_addresses = each.value.ip_addresses
      usages       = each.value.usages
      valid_days   = var.valid_days
      triggers     = { authority = step.authority.revision }
    }
  }

  step "certificate" {
    for_each = var.certificates
    file {
      path    = "${local.directory}/${each.key}.crt"
      content = step.signed[each.key].pem
      owner   = "root"
      mode    = "0644"
    }
  }

  # Inactive units are skipped, because on a new host the services are installed after this module runs.
  step "reload" {
    description = "reloads the unit if it is running"

    for_each = toset(flatten(values(var.certificates)[*].reload))
    command {
      run         = "! systemctl is-active --quiet \"$UNIT\" || systemctl reload-or-restart \"$UNIT\""
      environment = { UNIT = each.key }
      triggers    = { for name, file in step.certificate : name => file.revision if contains(var.certificates[name].reload, each.key) }
    }
  }
}

output "files" {
  description = "The certificate and key paths, keyed by certificate name. You can pass an entry to the tls attribute of the nginx or haproxy module."
  value       = { for name in keys(var.certificates) : name => { certificate = "${local.directory}/${name}.crt", key = "${local.directory}/${name}.key" } }
}

output "authority_file" {
  description = "The path of the CA certificate on each host."
  value       = "${local.directory}/ca.crt"
}

output "expires" {
  description = "The expiry time of each certificate, keyed by HOST/NAME."
  value       = { for key, signed in conn3x_certificate.certificates__signed : key => signed.not_after }
}
