locals {
  # Debian puts the version in every path, and the plan needs these paths before PHP is installed.
  release_versions = { bullseye = "7.4", bookworm = "8.2", trixie = "8.4", jammy = "8.1", noble = "8.3", resolute = "8.5" }

  # www-data owns /run/php, and could swap a socket or the PID file for a link to a file of root.
  sockets = { for name in keys(var.pools) : name => "/run/php-fpm-${name}.sock" }

  # All pools share one opcode cache. Without the permission check, a pool could load the cached files of another user.
  settings = merge({ expose_php = "Off", "opcache.validate_permission" = "On" }, var.settings)

  pools = { for name, pool in var.pools : name => merge(
    { "listen.owner" = "www-data", "listen.group" = "www-data", pm = "ondemand", "pm.max_children" = "10", "pm.max_requests" = "500" },
    pool.settings,
    { user = pool.user, listen = local.sockets[name] },
    { for key, value in pool.environment : "env[${key}]" => "\"${replace(value, "/[\"$\\\\]/", "\\$0")}\"" },
  ) }
}

circuit "php_fpm" {
  locals {
    php = var.php_version != null ? var.php_version : lookup(local.release_versions, host.facts.os.codename, "")

    # PHP ignores a setting that it does not know. The function takes a php.ini, and reads the names from standard input.
    check_names = <<-EOT
      check_names() {
        known=$(php-fpm${local.php} -c "$1" -i) || return
        while read -r name; do
          case $name in extension | zend_extension | pdo.dsn.*) continue ;; esac
          echo "$known" | cut -d' ' -f1 | grep -qxF -- "$name" ||
            { echo "PHP has no setting $name. Correct the name, or add its package to extensions." >&2; return 1; }
        done
      }
    EOT
  }

  step "supported" {
    assert {
      condition = true
    }
    lifecycle {
      precondition {
        condition     = host.facts.os.family == "debian" && local.php != ""
        error_message = "This module only supports Debian and Debian-based distributions. Set php_version on a release other than ${join(", ", keys(local.release_versions))}."
      }
    }
  }

  # Debian's unchanged pool only counts if a web server uses it.
  step "existing" {
    when = !var.replace_existing
    query {
      run           = <<-EOT
        cd /etc/php/${local.php}/fpm 2>/dev/null && ! grep -qs 'Managed by Conn3x' php-fpm.conf || exit 0
        systemctl is-active --quiet php${local.php}-fpm || systemctl is-enabled --quiet php${local.php}-fpm 2>/dev/null || exit 0
        for file in "$PWD/php-fpm.conf" $(sed -n 's/^\s*include\s*=\s*//p' php-fpm.conf); do
          grep -qs '^\s*listen\s*=' "$file" || continue
          if dpkg-query -W -f '$${Conffiles}' php${local.php}-fpm 2>/dev/null | grep -q " $(md5sum <"$file" | cut -c-32)"; then
            grep -EqRs '^[^#]*/run/php/php(${local.php})?-fpm\.sock' /etc/nginx/nginx.conf /etc/nginx/conf.d /etc/nginx/snippets /etc/nginx/*-enabled \
              /etc/apache2/apache2.conf /etc/apache2/*-enabled /etc/caddy /etc/lighttpd/conf-enabled || continue
          fi
          echo "$file"
        done
      EOT
      known_in_plan = true
    }
    lifecycle {
      postcondition {
        condition     = self.skipped || self.stdout == ""
        error_message = "PHP-FPM would stop the pools in these files. Add those that you need to pools, point their sites to the new sockets, and set replace_existing = true.\n${self.skipped ? "" : self.stdout}"
      }
    }
  }

  # The package of an extension restarts PHP-FPM itself.
  step "packages" {
    package {
      names = [for name in distinct(concat(["fpm"], var.extensions)) : "php${local.php}-${name}"]
    }
  }

  # After a syntax error, PHP would ignore the rest of the file and still start.
  step "settings" {
    file {
      path          = "/etc/php/${local.php}/fpm/conf.d/99-conn3x.ini"
      content       = <<-EOT
        ; Managed by Conn3x: changes by hand are reverted.
        ${join("\n", [for name, value in local.settings : "${name} = ${value}"])}
      EOT
      owner         = "root"
      default_mode  = "0644"
      private_group = "root"
      validate      = <<-EOT
        ${local.check_names}
        php${local.php} -n -r 'exit((int) (parse_ini_file($argv[1]) === false));' %s &&
          sed -n 's/^\([^; ]*\) = .*/\1/p' %s | check_names %s
      EOT
    }
    notify    = [handler.reload]
    on_remove = "keep"
  }

  # All pools share one file, so that they are validated together and a removed pool can be restored.
  step "pools" {
    file {
      path     = "/etc/php/${local.php}/fpm/php-fpm.conf"
      content  = <<EOT
; Managed by Conn3x: changes by hand are reverted.
[global]
pid = /run/php${local.php}-fpm.pid
error_log = /var/log/php${local.php}-fpm.log
; A reload waits this long for running requests.
process_control_timeout = 10s
%{for name, directives in local.pools~}

[${name}]
%{for directive, value in directives~}
${directive} = ${value}
%{endfor~}
%{endfor~}
EOT
      owner    = "root"
      mode     = "0640"
      validate = <<-EOT
        ${local.check_names}
        php-fpm${local.php} -t -y %s && sed -n 's/^php_[a-z_]*\[\(.*\)\] = .*/\1/p' %s | check_names /etc/php/${local.php}/fpm/php.ini
      EOT
    }
    notify = [handler.reload]
  }

  step "service" {
    service {
      name    = "php${local.php}-fpm"
      running = true
      enabled = true
    }
    on_remove = "delete"
  }

  module "overrides" {
    source   = "conn3x//overrides"
    path     = step.settings.path
    revision = step.settings.revision
    settings = local.settings
    files    = "ls -d /etc/php/${local.php}/fpm/conf.d/*.ini"
    in_use   = "php-fpm${local.php} -i | sed -n 's/ => \\(.*\\) => .*/=\\1/p'"
  }

  handler "reload" {
    expose             = true
    restore_on_failure = true

    service {
      name   = "php${local.php}-fpm"
      action = "reload"
    }

    # The calling circuit can notify this handler about its own files in conf.d.
    check {
      command {
        run = "php-fpm${local.php} -t"
      }
    }

    # A reload only sends a signal. The master process first waits for running requests, and may then fail to start, so
    # only its log shows the result.
    verify {
      wait_for {
        command = "grep -E 'NOTICE: (Reloading|ready to handle)|ERROR: ' /var/log/php${local.php}-fpm.log | tail -n 3 | awk '{ print } END { exit !/ready to handle/ }'"
        timeout = 20
      }
    }
  }
}

output "sockets" {
  description = "The path of each pool's socket, keyed by pool name. Pass one to a site of the nginx or apache module as php."
  value       = local.sockets
}
