locals {
  # These scripts request the start page of each site that has a backend, and print the status line. They do not use curl,
  # which the host may lack.
  probes = { for name, site in var.sites : name => format(
    "printf 'HEAD / HTTP/1.0\\r\\nHost: %s\\r\\nUser-Agent: conn3x\\r\\n\\r\\n' | timeout 5 %s 2>/dev/null | sed -n 1p",
    local.probe_names[name],
    site.tls == null ? "bash -c 'exec 3<>/dev/tcp/127.0.0.1/${site.port} && cat >&3 && cat <&3'" : "openssl s_client -quiet -connect 127.0.0.1:${site.tls.port} -servername ${local.probe_names[name]}",
  ) if(site.proxy != null || site.php != null) && local.probe_names[name] != "" }

  probe_names = { for name, site in var.sites : name => try([for one in coalescelist(site.names, ["localhost"]) : one if can(regex("^\\w[\\w.-]*$", one))][0], "") }
}

circuit "nginx" {
  locals {
    # The release of a new machine is unknown in the plan and would hide the file, so it is only used if it matters.
    rejects_handshakes = nonsensitive(strcontains(local.config, local.reject_handshake)) ? coalesce(
      var.reject_handshakes,
      !contains(["bullseye", "focal", "jammy"], host.facts.os.codename),
    ) : true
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

  # Debian's unchanged default site only counts if someone has put files into its root.
  step "existing" {
    when = !var.replace_existing
    query {
      run = <<-EOT
        ! grep -qs 'Managed by Conn3x' /etc/nginx/nginx.conf && cd /etc/nginx 2>/dev/null || exit 0
        systemctl is-active --quiet nginx || systemctl is-enabled --quiet nginx 2>/dev/null || exit 0
        has() { grep -Eqs "^([^#]*[;{])?\s*$1" "$file"; }
        for file in nginx.conf $(sed -n 's/^\s*include\s\+"\?\([^";]*\).*/\1/p' nginx.conf); do
          has '(listen|server_name)\s' || continue
          is_loaded=
          for loaded in $LOADED; do [ ! "$loaded" -ef "$file" ] || is_loaded=1; done
          if [ -n "$is_loaded" ]; then
            # The module's default server would receive the requests of a site without a name.
            has "listen\s+(\S*:)?($PORTS)\b" && ! grep -Es '^[^#]*\bserver_name\s' "$file" | grep -Eqv 'server_name\s+(_|localhost)\s*;' || continue
          elif dpkg-query -W -f '$${Conffiles}' nginx-common 2>/dev/null | grep -q " $(md5sum <"$file" | cut -c-32)"; then
            [ "$SERVES_DEFAULT_ROOT" = false ] && systemctl is-active --quiet nginx &&
              find /var/www/html/ -mindepth 1 -maxdepth 1 ! -name index.nginx-debian.html ! -exec cmp -s {} /usr/share/apache2/default-site/index.html \; -print 2>/dev/null | grep -q . || continue
          fi
          realpath -s "$file"
        done
      EOT
      environment = {
        LOADED              = join(" ", ["conf.d/*.conf", "modules-enabled/*.conf"], flatten(regexall("\\binclude\\s+\"?([^\\s\";]+)", join("\n", var.http_directives))))
        PORTS               = join("|", local.ports)
        SERVES_DEFAULT_ROOT = anytrue([for site in var.sites : can(regex("^/var/www/html/?$", site.root))])
      }
      known_in_plan = true
    }
    lifecycle {
      postcondition {
        condition     = self.skipped || self.stdout == ""
        error_message = "nginx would stop serving the sites in these files. To keep a site, give it a server_name and include its file in http_directives. To drop it, delete the file or its link, or set replace_existing = true.\n${self.skipped ? "" : self.stdout}"
      }
    }
  }

  # The stock configuration listens on all addresses.
  step "package" {
    package {
      name           = var.package
      start_services = false
    }
  }

  step "health_client" {
    for_each = setunion(length(var.health_urls) > 0 ? ["curl"] : [], [for name in keys(local.probes) : "openssl" if var.sites[name].tls != null])
    package {
      name = each.key
    }
  }

  # All sites share one file because nginx can only validate a complete configuration. This allows the new file to be
  # validated before it is installed.
  step "config" {
    file {
      path          = "/etc/nginx/nginx.conf"
      content       = local.rejects_handshakes ? local.config : replace(local.config, local.reject_handshake, "")
      owner         = "root"
      default_mode  = "0644"
      private_group = "root"
      validate      = "nginx -t -q -c %s"
    }
    notify = [handler.reload]
  }

  step "service" {
    service {
      name    = "nginx"
      running = true
      enabled = true
    }
    on_remove = "delete"
  }

  handler "reload" {
    expose             = true
    restore_on_failure = true

    service {
      name   = "nginx"
      action = "reload"
    }

    # The calling circuit can notify this handler about certificates and files in conf.d.
    check {
      command {
        run = "nginx -t -q"
      }
    }

    # A reload reports success even if another program is using a port. Each IP version is checked, because nginx holds
    # the sockets that it could bind for a few seconds before it abandons the reload.
    dynamic "verify" {
      for_each = setproduct(local.ports, var.ipv6 ? [4, 6] : [4])
      content {
        wait_for {
          port       = verify.value[0]
          ip_version = verify.value[1]
          process    = "nginx"
          timeout    = 10
        }
      }
    }

    # The previous workers accept requests for a moment after a reload.
    dynamic "verify" {
      for_each = length(local.probes) + length(var.health_urls) > 0 ? [1] : []
      content {
        command { run = "sleep 1" }
      }
    }

    # The name in a URL only selects the site, because DNS may point to another host. The certificate may be from a
    # private authority, or a placeholder until the first one is issued.
    dynamic "verify" {
      for_each = var.health_urls
      content {
        wait_for {
          command = <<-EOT
            printf '%s: ' '${verify.value}' >&2
            curl -q -fsSL --globoff --insecure --noproxy '*' --connect-to ::127.0.0.1: -o /dev/null '${verify.value}'
          EOT
          timeout = 10
        }
      }
    }

    # A new site has an empty log, even if another site answers for its name. Its backend may not exist yet.
    dynamic "verify" {
      for_each = local.probes
      content {
        only_if_before = "${verify.value} | grep -q ' [1-4][0-9][0-9]' && [ -s /var/log/nginx/${verify.key}.access.log ]"
        wait_for {
          command = <<-EOT
            status=$(${verify.value} | grep -o ' 50[24]') || exit 0
            echo "The site ${verify.key} worked before the reload, and now returns$status. Correct its backend, or start the backend before this module." >&2
            exit 1
          EOT
          timeout = 5
        }
      }
    }
  }
}

output "ports" {
  description = "The TCP ports that nginx listens on."
  value       = local.ports
}

output "revision" {
  description = "A value that changes whenever nginx is reloaded, keyed by host."
  value       = { for name, reload in conn3x_service_action.nginx__reload : name => reload.revision }
}
