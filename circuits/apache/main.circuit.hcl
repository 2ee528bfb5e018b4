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

circuit "apache" {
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
      run           = <<-EOT
        ! grep -qs 'Managed by Conn3x' /etc/apache2/apache2.conf && cd /etc/apache2 2>/dev/null || exit 0
        systemctl is-active --quiet apache2 || systemctl is-enabled --quiet apache2 2>/dev/null || exit 0
        for file in apache2.conf $(sed -n '/\(conf\|mods\)-enabled/d; s/^\s*Include\(Optional\)\?\s\+"\?\([^"]*\).*/\2/ip' apache2.conf | sed 's|/$|/*|'); do
          grep -Eiqs '^\s*(<VirtualHost|DocumentRoot)\s' "$file" || continue
          if dpkg-query -W -f '$${Conffiles}' apache2 2>/dev/null | grep -q " $(md5sum <"$file" | cut -c-32)"; then
            [ "$SERVES_DEFAULT_ROOT" = false ] && systemctl is-active --quiet apache2 &&
              find /var/www/html/ -mindepth 1 -maxdepth 1 ! -name index.nginx-debian.html ! -exec cmp -s {} /usr/share/apache2/default-site/index.html \; -print 2>/dev/null | grep -q . || continue
          fi
          realpath -s "$file"
        done
        # These files stay loaded, but ports.conf does not.
        for port in $(sed -n 's/^\s*Listen\s\+\(\S*:\)\?\([0-9]*\).*/\2/ip' ports.conf | grep -Evx '${join("|", local.ports)}' | sort -u); do
          grep -Eils "^\s*<VirtualHost\s.*:$port\b" "$PWD"/conf-enabled/*.conf | sed "s/$/ (port $port)/"
        done
      EOT
      environment   = { SERVES_DEFAULT_ROOT = anytrue([for site in var.sites : can(regex("^/var/www/html/?$", site.root))]) }
      known_in_plan = true
    }
    lifecycle {
      postcondition {
        condition     = self.skipped || self.stdout == ""
        error_message = "Apache would stop serving the virtual hosts in these files. Add those that you need to sites, and set replace_existing = true.\n${self.skipped ? "" : self.stdout}"
      }
    }
  }

  # The stock configuration listens on all addresses.
  step "package" {
    package {
      name           = "apache2"
      start_services = false
    }
  }

  step "health_client" {
    for_each = setunion(length(var.health_urls) > 0 ? ["curl"] : [], [for name in keys(local.probes) : "openssl" if var.sites[name].tls != null])
    package {
      name = each.key
    }
  }

  # The ports, modules and sites share one file, so that they are validated together before the file is installed, and
  # restored together.
  step "config" {
    file {
      path          = "/etc/apache2/apache2.conf"
      content       = local.config
      owner         = "root"
      default_mode  = "0644"
      private_group = "root"
      validate      = "apache2ctl -t -f %s"
    }
    notify = [handler.reload]
  }

  step "service" {
    service {
      name    = "apache2"
      running = true
      enabled = true
    }
    on_remove = "delete"
  }

  handler "reload" {
    expose             = true
    restore_on_failure = true

    service {
      name   = "apache2"
      action = "reload"
    }

    # The calling circuit can notify this handler about certificates and files in conf-enabled.
    check {
      command {
        run = "apache2ctl -t"
      }
    }

    # A reload reports success before Apache binds its ports and loads its keys, and Apache exits if either fails.
    dynamic "verify" {
      for_each = local.ports
      content {
        wait_for {
          port    = verify.value
          process = "apache2"
          timeout = 10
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
        only_if_before = "${verify.value} | grep -q ' [1-4][0-9][0-9]' && [ -s /var/log/apache2/${verify.key}.access.log ]"
        wait_for {
          command = <<-EOT
            logged=$(wc -c </var/log/apache2/error.log)
            status=$(${verify.value} | grep -o ' 50[234]') || exit 0
            # A maintenance page has the same status as an unreachable backend, but logs no error.
            tail -c "+$((logged + 1))" /var/log/apache2/error.log | grep -q '\[proxy[a-z_]*:error\]' || exit 0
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
  description = "The TCP ports that Apache listens on."
  value       = local.ports
}
