locals {
  # The brackets disable the MX lookup.
  relay = "[${var.relay}]:${var.port}"

  addresses = [for address in regexall("[^][,\\s]+", lookup(var.settings, "inet_interfaces", "")) : address if can(cidrhost("${address}/32", 0)) && !can(regex("^(127\\.|0\\.0\\.0\\.0$|::1?$)", address))]
}

circuit "mail_relay" {
  locals {
    # https://www.postfix.org/STANDARD_CONFIGURATION_README.html#null_client
    # The inline and texthash tables need no postmap, so restoring a file also restores its table.
    settings = merge({
      compatibility_level = "3.6"
      myhostname          = host.facts.fqdn
      inet_interfaces     = "loopback-only"
      mynetworks_style    = "host"
      mydestination       = ""
      alias_maps          = ""
      relayhost           = local.relay

      virtual_alias_maps    = "texthash:/etc/postfix/conn3x-aliases"
      sender_canonical_maps = var.sender == null ? "" : "inline:{ @$myorigin=${var.sender}, @localhost=${var.sender} }"

      smtp_host_lookup           = "native"
      smtp_tls_security_level    = "secure"
      smtp_tls_CAfile            = "/etc/ssl/certs/ca-certificates.crt"
      smtp_tls_wrappermode       = var.port == 465 ? "yes" : "no"
      smtp_sasl_auth_enable      = var.user == null ? "no" : "yes"
      smtp_sasl_password_maps    = "texthash:/etc/postfix/conn3x-password"
      smtp_sasl_mechanism_filter = "plain, login"
      # These mechanisms send the password itself, so they are allowed only with TLS.
      smtp_sasl_tls_security_options = "noanonymous"
    }, var.settings)

    # In these releases, postfix.service only groups the instances, and stays active if Postfix fails.
    unit = contains(["bookworm", "jammy", "noble"], host.facts.os.codename) ? "postfix@-" : "postfix"
  }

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

  step "existing" {
    when = !var.replace_existing
    query {
      run           = <<-EOT
        grep -qs 'Managed by Conn3x' /etc/postfix/main.cf || ss -Hltnp 2>/dev/null | awk '/"(master|exim4)"/ && $4 !~ /^(127\.|\[::1\]|\[::ffff:127\.)/ { print $4 }'
      EOT
      known_in_plan = true
    }
    lifecycle {
      postcondition {
        condition     = self.skipped || self.stdout == ""
        error_message = "The host would stop receiving mail on these addresses, because the module only sends mail. To replace the mail server, set replace_existing = true.\n${self.skipped ? "" : self.stdout}"
      }
    }
  }

  # The files precede the package, whose own configuration would listen on all addresses.
  step "keep_configuration" {
    debconf {
      question = "postfix/main_mailer_type"
      type     = "select"
      value    = "No configuration"
    }
    on_remove = "keep"
  }

  # A name without a domain matches only at $myorigin. Postfix loads the table before it drops its privileges.
  step "aliases" {
    file {
      path          = "/etc/postfix/conn3x-aliases"
      content       = join("", flatten([for name, targets in var.aliases : [for key in [name, "${name}@localhost"] : "${key} ${join(", ", targets)}\n"]]))
      default_mode  = "0644"
      private_group = "root"
    }
    notify    = [handler.restart]
    on_remove = "keep"
  }

  step "password" {
    file {
      path           = "/etc/postfix/conn3x-password"
      secret_content = var.user == null ? "" : "${local.relay} ${var.user}:${var.password}\n"
      owner          = "root"
      mode           = "0600"
    }
    notify = [handler.restart]
  }

  step "settings" {
    file {
      path         = "/etc/postfix/main.cf"
      content      = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        ${join("\n", [for name, value in local.settings : trimspace("${name} = ${indent(2, value)}")])}
      EOT
      default_mode = "0644"
    }
    notify    = [handler.restart]
    on_remove = "keep"
  }

  step "package" {
    package {
      names         = ["postfix", "libsasl2-modules", "ca-certificates"]
      allow_removal = ["exim4*"]
    }
  }

  # Postfix fails if it starts before the address of a tunnel or a bridge exists. So can the unit's own ExecStartPre,
  # which runs after ExecCondition. The + lifts the unit's sandbox.
  step "wait_at_boot" {
    when = length(local.addresses) > 0
    systemd_unit {
      name    = "${local.unit}.service"
      drop_in = "addresses"
      content = <<-EOT
        [Service]
        ${join("\n", formatlist("ExecCondition=-+timeout 60 sh -c 'until ip -o address show to %s -tentative | grep -q .; do sleep 1; done'", local.addresses))}
      EOT
    }
  }

  step "service" {
    service {
      name    = "postfix"
      running = true
      enabled = true
    }
    on_remove = "delete"
  }

  step "instance" {
    when = local.unit != "postfix"
    service {
      name    = "postfix@-"
      running = true
    }
  }

  # A reload neither changes the listening addresses nor updates the files in Postfix's chroot.
  handler "restart" {
    expose             = true
    restore_on_failure = true

    service {
      name   = local.unit
      action = "restart"
    }

    # Postfix only warns about a misspelt parameter.
    check {
      command { run = "postfix check && ! postconf -n 2>&1 | grep 'unused parameter'" }
    }

    # Postfix starts its daemons on demand, and only then do they read most settings.
    verify {
      wait_for {
        command = "timeout 5 bash -c 'exec 3<>/dev/tcp/127.0.0.1/25 && head -n 1 <&3 && echo QUIT >&3' | grep ^220"
        timeout = 15
      }
    }
  }
}

output "relay" {
  description = "The relay in the form that Postfix uses, such as [smtp.example.org]:587."
  value       = local.relay
}
