locals {
  webroot = "/var/lib/acme/webroot"
  hook    = "/usr/local/sbin/acme-hook"
}

circuit "acme" {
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
      names = ["certbot", "openssl"]
    }
  }

  step "webroot" {
    directory {
      path  = local.webroot
      owner = "root"
      mode  = "0755"
    }
    on_remove = "keep"
  }

  # A web server cannot start without its certificate. If port 80 is free, a temporary server therefore responds to the
  # challenge. HAProxy cannot serve files, so it passes the challenge to that server on a local port. Python is a dependency of certbot.
  step "hook" {
    file {
      path          = local.hook
      owner         = "root"
      default_mode  = "0755"
      private_group = "root"
      validate      = "sh -n %s"
      content       = <<-EOT
        #!/bin/sh
        # Managed by Conn3x: changes by hand are reverted.
        listening() { ss -Hltnp sport = :$1 | grep -q "$2"; }
        case $1:$${RENEWED_LINEAGE##*/} in
          pre:*)
            if listening 80 '"haproxy"'; then address=127.0.0.1 port=402; else address=:: port=80; fi
            listening $port . || systemd-run --quiet --collect --unit=acme-challenge -p RuntimeMaxSec=600 -p DynamicUser=yes \
              -p AmbientCapabilities=CAP_NET_BIND_SERVICE python3 -m http.server --bind $address --directory ${local.webroot} $port
            until listening $port .; do systemctl is-active --quiet acme-challenge && sleep 1 || exit; done ;;
          post:*) ! systemctl is-active --quiet acme-challenge || systemctl stop acme-challenge ;;
        %{for name, certificate in var.certificates~}
          deploy:${name})
            for unit in ${join(" ", certificate.reload)}; do
              ! systemctl is-active --quiet "$unit" || systemctl reload-or-restart "$unit" || failed=1
            done
            [ -z "$failed" ] ;;
        %{endfor~}
        esac
      EOT
    }
  }

  step "certificate" {
    for_each = var.certificates
    custom {
      name = "/etc/letsencrypt/live/${each.key}"
      environment = {
        NAME    = each.key
        RENEWAL = "/etc/letsencrypt/renewal/${each.key}.conf"
        DOMAINS = lower(join(",", each.value.dns_names))
        SERVER  = var.server
        EMAIL   = var.email
      }
      want = join("\n", concat(
        sort(distinct([for name in each.value.dns_names : lower(name)])),
        ["pre_hook = ${local.hook} pre", "server = ${var.server}"],
      ))
      read = <<-EOT
        cd "$CONN3X_NAME" 2>/dev/null && [ -s "$RENEWAL" ] || exit 1
        for file in cert chain fullchain privkey; do [ -s $file.pem ] || exit 1; done
        openssl x509 -in cert.pem -noout -ext subjectAltName | tr , '\n' | sed -n 's/^ *DNS://p' | LC_ALL=C sort
        grep -E '^(pre_hook|server) = ' "$RENEWAL" | sort
        openssl x509 -in cert.pem -noout -checkend 0 >/dev/null || echo expired
      EOT

      # If an incomplete certificate were left in place, certbot would save the new one as NAME-0001. The lock is needed
      # because a second certbot fails instead of waiting. Any user who can read the lock file could hold the lock.
      update = <<-EOT
        [ -e "$RENEWAL" ] || [ ! -e "$RENEWAL.disabled" ] || mv "$RENEWAL.disabled" "$RENEWAL"
        for file in "$RENEWAL" "$CONN3X_NAME/cert.pem" "$CONN3X_NAME/chain.pem" "$CONN3X_NAME/fullchain.pem" "$CONN3X_NAME/privkey.pem"; do
          [ -s "$file" ] || rm -rf "$RENEWAL" "/etc/letsencrypt/live/$NAME" "/etc/letsencrypt/archive/$NAME"
        done
        if [ -n "$EMAIL" ]; then set -- --email "$EMAIL" --no-eff-email; else set -- --register-unsafely-without-email; fi
        (umask 077; : >>/run/acme.lock)
        flock /run/acme.lock certbot certonly --non-interactive --agree-tos "$@" --server "$SERVER" --force-renewal \
          --cert-name "$NAME" --domains "$DOMAINS" --webroot --webroot-path ${local.webroot} \
          --pre-hook '${local.hook} pre' --post-hook '${local.hook} post' --deploy-hook '${local.hook} deploy' >&2
      EOT

      # The files stay, because a server whose configuration still refers to them could not start.
      delete = "mv \"$RENEWAL\" \"$RENEWAL.disabled\""
    }
    on_remove = "delete"
  }

  step "renewal" {
    service {
      name    = "certbot.timer"
      running = true
      enabled = true
    }
    on_remove = "keep"
  }
}

output "files" {
  description = "The certificate and key paths, keyed by certificate name. You can pass an entry to the tls attribute of the nginx, apache or haproxy module."
  value       = { for name in keys(var.certificates) : name => { certificate = "/etc/letsencrypt/live/${name}/fullchain.pem", key = "/etc/letsencrypt/live/${name}/privkey.pem" } }
}

output "webroot" {
  description = "The directory from which a web server on port 80 must serve /.well-known/acme-challenge/."
  value       = local.webroot
}
