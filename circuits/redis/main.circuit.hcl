locals {
  # These sockets of an existing server stay open, or belong to the package's own configuration.
  kept_sockets = join("\n", ["127.0.0.1:6379", "[::1]:6379"], [
    for address in concat(["127.0.0.1", "::1"], var.listen) : (
      can(regex("^-?(\\*|0\\.0\\.0\\.0|::\\*?)$", address)) ? "*:${var.port}" : "${replace(trimprefix(address, "-"), "/.*:.*/", "[$0]")}:${var.port}"
    )
  ])

  addresses = [for address in var.listen : address if can(cidrhost("${address}/32", 0)) && !can(regex("^(127\\.|0\\.0\\.0\\.0$|::1?$)", address))]

  settings = merge({ protected-mode = "yes" }, var.settings, {
    port             = var.port
    maxmemory        = var.max_memory
    maxmemory-policy = var.eviction
    appendonly       = var.append_only ? "yes" : "no"
  })

  later_lines = "awk 'is_later && /^[ \\t]*[^# \\t]/; $2 == \"/etc/redis/conn3x-password.conf\" { is_later = 1 }' /etc/redis/redis.conf"

  secret_directives = ["masterauth", "tls-key-file-pass", "tls-client-key-file-pass"]
  secret_settings   = merge(var.secret_settings, { requirepass = var.password })

  # The new session keeps the redis user away from root's terminal.
  as_redis = "setsid -w runuser -u redis --"

  # Redis has no option for validating a configuration file. With all listeners disabled, it reads the file and exits
  # before it accesses any data.
  dry_run = "--port 0 --tls-port 0 --unixsocket '' --logfile '' --pidfile '' --daemonize no --supervised no"

  # Defines the shell function `client`. It reads the connection settings from the configuration files on the host, so
  # the password never appears on a command line. It must run as the redis user, who can replace these files with links.
  client = <<-EOT
    setting() {
      cat /etc/redis/redis.conf /etc/redis/conn3x*.conf 2>/dev/null |
        awk -v name="$1" '$1 == name { value = $2 } END { gsub(/"/, "", value); print value }'
    }
    [ -z "$(setting requirepass)" ] || export REDISCLI_AUTH="$(setting requirepass)"
    client() { redis-cli -e -h "$(setting bind | sed 's/^-//; s/.*\*/localhost/')" -p "$(setting port)" "$@"; }
  EOT
}

circuit "redis" {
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
        [ ! -e /etc/redis/conn3x.conf ] && [ -e /etc/redis/redis.conf ] || exit 0
        ${local.as_redis} sh -c 'cat /etc/redis/redis.conf $(sed -n "s/^include //p" /etc/redis/redis.conf | tr -d \") 2>/dev/null' | awk '
          { gsub(/"/, ""); value[$1] = $2 }
          END {
            if (value["appendonly"] == "yes" && "${var.append_only}" == "false") print "appendonly yes (without append_only = true, Redis loses the data that is not in its last snapshot)"
            if (value["maxmemory"] + 0 > 0 && "${var.max_memory}" == "0") print "maxmemory", value["maxmemory"]
          }'
        ss -Hltnp 2>/dev/null | awk 'BEGIN { kept = "\n" ENVIRON["KEPT"] "\n" } /"redis-server"/ { any = $4; sub(/.*:/, "*:", any); if (!index(kept, "\n" $4 "\n") && !index(kept, "\n" any "\n")) print $4 }'
      EOT
      environment   = { KEPT = local.kept_sockets }
      known_in_plan = true
    }
    lifecycle {
      postcondition {
        condition     = self.skipped || self.stdout == ""
        error_message = "The module would turn off these settings and addresses of Redis. Declare them in append_only, max_memory, listen and port, or set replace_existing = true.\n${self.skipped ? "" : self.stdout}"
      }
    }
  }

  step "package" {
    package {
      name = "redis-server"
    }
  }

  # Clients join the redis group to access the socket. Remove the group's write permission so that they cannot replace
  # the configuration.
  step "directory" {
    directory {
      path = "/etc/redis"
      mode = "2750"
    }
  }

  # Without this override, every package upgrade would make the directory group-writable again.
  step "directory_override" {
    custom {
      name   = "dpkg-statoverride /etc/redis"
      want   = "redis redis 2750 /etc/redis"
      read   = "dpkg-statoverride --list /etc/redis"
      update = "dpkg-statoverride --force-statoverride-add --add redis redis 2750 /etc/redis"
    }
  }

  # If Redis restarts with appendonly enabled but no append-only file, it ignores its snapshot and starts empty. This
  # step makes the running server write the file first. It runs again after a restore has disabled appendonly, because
  # the append-only file is then out of date.
  # https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/
  step "first_log" {
    description = "makes Redis write its first append-only file"

    when = var.append_only
    command {
      unless = <<-EOT
        ${local.as_redis} sh <<'SCRIPT'
        ${local.client}
        [ "$(setting appendonly)" = yes ] || [ "$(client info persistence |
          grep -Ec '^aof_(enabled:1|rewrite_(in_progress|scheduled):0|last_bgrewrite_status:ok)')" = 4 ]
        SCRIPT
      EOT
      run    = <<-EOT
        systemctl start redis-server && ${local.as_redis} sh -e <<'SCRIPT'
        ${local.client}
        client config set appendonly yes
        while client info persistence | grep -Eq '^aof_rewrite_(in_progress|scheduled):1'; do sleep 1; done
        client info persistence | grep -q '^aof_last_bgrewrite_status:ok'
        SCRIPT
      EOT
    }
  }

  step "settings" {
    file {
      path     = "/etc/redis/conn3x.conf"
      content  = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        bind ${join(" ", var.listen)}
        ${join("\n", [for name, value in local.settings : "${name} ${value}"])}
      EOT
      owner    = "root"
      group    = "redis"
      mode     = "0640"
      validate = "! ${local.as_redis} redis-server - ${local.dry_run} <%s 2>&1 | grep -A4 'FATAL CONFIG'"
    }
    notify    = [handler.restart]
    on_remove = "keep"
  }

  step "password" {
    file {
      path           = "/etc/redis/conn3x-password.conf"
      secret_content = join("", [for name, value in local.secret_settings : "${name} \"${replace(value, "/[\"\\\\]/", "\\$0")}\"\n"])
      owner          = "root"
      group          = "redis"
      mode           = "0640"
    }
    notify    = [handler.restart]
    on_remove = "keep"
  }

  step "include" {
    block {
      path    = "/etc/redis/redis.conf"
      name    = "settings"
      content = "include ${step.settings.path}\ninclude ${step.password.path}\n"
    }
    notify    = [handler.restart]
    on_remove = "keep"
  }

  # The service fails if it starts before the address of a tunnel or a bridge exists. The + lifts the unit's sandbox.
  step "wait_at_boot" {
    when = length(local.addresses) > 0
    systemd_unit {
      name    = "redis-server.service"
      drop_in = "addresses"
      content = <<-EOT
        [Service]
        ${join("\n", formatlist("ExecStartPre=-+timeout 60 sh -c 'until ip -o address show to %s -tentative | grep -q .; do sleep 1; done'", local.addresses))}
      EOT
    }
  }

  step "service" {
    service {
      name    = "redis-server"
      running = true
      enabled = true
    }
    on_remove = "delete"
  }

  handler "restart" {
    expose             = true
    restore_on_failure = true

    service {
      name   = "redis-server"
      action = "restart"
    }

    # Redis quotes the invalid line, which may contain a password, so only the name of the directive is shown.
    check {
      command {
        run  = "! redis-server /etc/redis/redis.conf ${local.dry_run} 2>&1 | sed -E \"s/^(>>> '[^ ]*) .*/\\1 ...'/\" | grep -EA4 'FATAL CONFIG|Fatal error'"
        user = "redis"
      }
    }

    # The restart has already waited for Redis to load its data. A replica may still be waiting for its master.
    verify {
      wait_for {
        command = "${local.client}client ping 2>&1 | awk '{ print } /PONG|MASTERDOWN|LOADING/ { up = 1 } END { exit !up }'"
        user    = "redis"
        timeout = 10
      }
    }
  }

  # CONFIG REWRITE appends settings to redis.conf, where they follow the module's block.
  module "overrides" {
    source     = "conn3x//overrides"
    depends_on = [handler.restart]
    path       = step.settings.path
    revision   = "${step.settings.revision} ${step.include.revision}"
    settings   = merge(local.settings, { bind = join(" ", var.listen), requirepass = "yes" })
    user       = "redis"
    files      = "echo ${step.settings.path}; ${local.later_lines} | awk '{ print $1 == \"include\" ? $2 : \"/etc/redis/redis.conf\" }' | uniq"
    in_use     = <<-EOT
      ${local.client}
      later=$(${local.later_lines})
      for name in $({ echo "$later"; echo "$later" | sed -n 's/^include //p' | xargs -r cat; } | awk '$1 ~ /^[a-z-]+$/ && $1 != "requirepass" { print $1 }'); do
        client config get "$name" | paste -d= - -
      done
      { client ping; unset REDISCLI_AUTH; client ping | sed 's/PONG/WRONGPASS/'; } 2>&1 | grep -q 'WRONGPASS\|AUTH failed' && echo requirepass=no
    EOT
  }
}

output "port" {
  description = "The TCP port that Redis listens on."
  value       = var.port
}
