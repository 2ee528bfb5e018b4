locals {
  # These sockets of an existing server stay open, or belong to the package's own configuration.
  kept_sockets = join("\n", ["127.0.0.1:3306", "[::1]:3306"], [
    for address in concat(["127.0.0.1", "::1"], var.listen) : (
      can(regex("^-?(\\*|0\\.0\\.0\\.0|::\\*?)$", address)) ? "*:${var.port}" : "${replace(trimprefix(address, "-"), "/.*:.*/", "[$0]")}:${var.port}"
    )
  ])

  path = "/etc/mysql/mariadb.conf.d/90-conn3x.cnf"

  # Debian's my.cnf includes the directories, so its own last lines take precedence.
  option_files = "/etc/mysql/conf.d/*.cnf /etc/mysql/mariadb.conf.d/*.cnf /etc/mysql/my.cnf"

  addresses = [for address in var.listen : address if can(cidrhost("${address}/32", 0)) && !can(regex("^(127\\.|0\\.0\\.0\\.0$|::1?$)", address))]

  # With local_infile, an SQL injection could read the files of the application's host.
  settings = merge(
    { local_infile = "OFF" },
    { for name, value in var.settings : replace(name, "-", "_") => value },
    { bind_address = join(",", var.listen), port = tostring(var.port) },
  )

  grants = merge([
    for name, user in var.users : {
      for database, privileges in merge({ for key, database in var.databases : key => ["ALL"] if database.owner == name }, user.grants) :
      "${name}/${database}" => { user = name, host = user.host, database = database, privileges = privileges }
    }
  ]...)
}

circuit "mariadb" {
  # Removing a user or a grant from the variables ends that access, but removing the module must not lock the applications out.
  on_remove = "keep"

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
        [ ! -e ${local.path} ] || exit 0
        addresses=$(ss -Hltnp 2>/dev/null | awk 'BEGIN { kept = "\n" ENVIRON["KEPT"] "\n" } /"(mariadbd|mysqld)"/ { any = $4; sub(/.*:/, "*:", any); if (!index(kept, "\n" $4 "\n") && !index(kept, "\n" any "\n")) print $4 }')
        [ -z "$addresses" ] || echo $addresses "($(grep -Els '^\s*(bind.address|port)\b' ${local.option_files} | tail -n 1 | grep . || echo by default))"
      EOT
      environment   = { KEPT = local.kept_sockets }
      known_in_plan = true
    }
    lifecycle {
      postcondition {
        condition     = self.skipped || self.stdout == ""
        error_message = "MariaDB would stop accepting connections on these addresses. Declare them in listen and port, or set replace_existing = true.\n${self.skipped ? "" : self.stdout}"
      }
    }
  }

  step "package" {
    package {
      name = "mariadb-server"
    }
  }

  step "settings" {
    file {
      path          = local.path
      content       = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        [mariadbd]
        ${join("\n", [for name, value in local.settings : "${name} = \"${replace(value, "/[\"\\\\]/", "\\$0")}\""])}
      EOT
      owner         = "root"
      default_mode  = "0644"
      private_group = "mysql"
    }
    notify = [handler.restart]
  }

  # The service fails if it starts before the address of a tunnel or a bridge exists. The + lifts the unit's sandbox.
  step "wait_at_boot" {
    when = length(local.addresses) > 0
    systemd_unit {
      name    = "mariadb.service"
      drop_in = "addresses"
      content = <<-EOT
        [Service]
        ${join("\n", formatlist("ExecStartPre=-+timeout 60 sh -c 'until ip -o address show to %s -tentative | grep -q .; do sleep 1; done'", local.addresses))}
      EOT
    }
  }

  step "service" {
    service {
      name    = "mariadb"
      running = true
      enabled = true
    }
  }

  module "overrides" {
    source   = "conn3x//overrides"
    path     = local.path
    revision = step.settings.revision
    settings = local.settings
    files    = "LC_ALL=C; printf '%s\\n' ${local.option_files}"
    in_use   = "my_print_defaults --mysqld | sed -E 's/^--//; /=/!s/$/=ON/; s/^(skip|disable)[-_](.*)=ON$/&\\n\\2=OFF/'"
  }

  handler "restart" {
    expose             = true
    restore_on_failure = true

    service {
      name   = "mariadb"
      action = "restart"
    }

    # MariaDB has no option for validating its configuration, but it parses all options before it prints the help. The
    # empty directory prevents it from opening the files of the running server.
    check {
      command {
        run  = <<-EOT
          empty=$(mktemp -d) || exit
          trap 'rm -rf "$empty"' EXIT
          /usr/sbin/mariadbd --help --verbose --datadir="$empty" >/dev/null
        EOT
        user = "mysql"
        cwd  = "/"
      }
    }

    verify {
      command {
        run = "mariadb -e 'SELECT 1'"
      }
    }
  }

  step "database" {
    for_each   = var.databases
    depends_on = [handler.restart]
    mysql_database {
      name          = each.key
      character_set = each.value.character_set
      collation     = each.value.collation
    }
  }

  step "user" {
    for_each = var.users
    mysql_user {
      name             = each.key
      host             = each.value.host
      password         = lookup(var.passwords, each.key, null)
      plugin           = each.value.plugin
      require_tls      = each.value.require_tls
      connection_limit = each.value.connection_limit
    }
  }

  step "grant" {
    for_each = local.grants
    mysql_grant {
      user       = each.value.user
      host       = each.value.host
      database   = each.value.database
      privileges = each.value.privileges
    }
  }
}

output "port" {
  description = "The TCP port that MariaDB listens on."
  value       = var.port
}

output "socket" {
  description = "The path of the server's Unix socket."
  value       = "/run/mysqld/mysqld.sock"
}
