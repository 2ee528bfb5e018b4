locals {
  # These sockets of an existing server stay open, or belong to the package's own configuration.
  kept_sockets = join("\n", ["127.0.0.1:5432", "[::1]:5432"], [
    for address in concat(["127.0.0.1", "::1"], var.listen) : (
      can(regex("^-?(\\*|0\\.0\\.0\\.0|::\\*?)$", address)) ? "*:${var.port}" : "${replace(trimprefix(address, "-"), "/.*:.*/", "[$0]")}:${var.port}"
    )
  ])

  unit              = "postgresql@${var.major_version}-main"
  config_directory  = "/etc/postgresql/${var.major_version}/main"
  data_directory    = "/var/lib/postgresql/${var.major_version}/main"
  bin_directory     = "/usr/lib/postgresql/${var.major_version}/bin"
  library_directory = "/usr/lib/postgresql/${var.major_version}/lib"

  settings = merge(
    { password_encryption = "scram-sha-256", log_lock_waits = "on" },
    local.replication_settings,
    var.settings,
    { port = tostring(var.port) },
  )

  # The postgres user can replace any file in the data directory with a link, so root must not open one. The new session
  # keeps that user away from root's terminal.
  as_postgres = "setsid -w runuser -u postgres --"

  # Connect to the server's current port. After a port change, it differs from var.port until the server restarts.
  # Every plan runs a query, and the psql on the PATH is a Perl wrapper that takes longer than the query itself.
  query     = "${local.as_postgres} ${local.bin_directory}/psql -XAt -p \"$(${local.as_postgres} sed -n 4p ${local.data_directory}/postmaster.pid)\" -c"
  own_query = replace(local.query, "${local.as_postgres} ", "")

  # PostgreSQL only warns about an address that does not exist yet, such as that of a tunnel or a bridge during the boot.
  addresses = [for address in var.listen : address if can(cidrhost("${address}/32", 0)) && !can(regex("^(127\\.|0\\.0\\.0\\.0$|::1?$)", address))]

  path = "${local.config_directory}/conf.d/conn3x.conf"

  # This lists the module's settings to which ALTER SYSTEM has given another value.
  altered = <<-EOT
    SELECT DISTINCT lower(own.name)
    FROM pg_file_settings own JOIN pg_file_settings other ON lower(other.name) = lower(own.name)
    WHERE own.sourcefile = '${local.path}' AND other.sourcefile LIKE '%/postgresql.auto.conf' AND other.setting <> own.setting
    ORDER BY 1
  EOT

  access_rules = concat(
    ["local all all peer", "local replication all peer", "host all all 127.0.0.1/32 scram-sha-256", "host all all ::1/128 scram-sha-256"],
    [for rule in var.access : "${rule.tls ? "hostssl" : "host"} ${rule.database} ${rule.role} ${rule.from} scram-sha-256"],
    local.replication_rules,
  )
  debian_rules = concat(
    ["local all postgres peer"],
    [for rule in setproduct(["host all all", "host replication all"], ["127.0.0.1/32", "::1/128"], ["scram-sha-256", "md5"]) : join(" ", rule)],
  )

  # This view reads the file, so it also reports errors in rules that the server has not loaded.
  access_errors = "${local.query} \"SELECT 'pg_hba.conf line ' || line_number || ': ' || error FROM pg_hba_file_rules WHERE type IS NULL\""
}

circuit "postgresql" {
  # Removing a role from the variables ends its login, but removing the module must not lock the applications out.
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
      precondition {
        condition     = !local.is_replicated || contains(keys(local.members), local.primary)
        error_message = "replication.primary must be the name of a host of the circuit."
      }
      precondition {
        condition     = !local.is_replicated || length(setsubtract(var.listen, ["localhost", "127.0.0.1", "::1"])) > 0
        error_message = "The other hosts must reach this server. Add its address to listen."
      }
    }
  }

  step "status" {
    when = local.is_replicated
    query {
      run           = "${local.describe_cluster}describe"
      known_in_plan = true
    }
  }

  # An error would also stop the other steps of the host, such as the removal of an account. The steps below have a live
  # condition instead, so they keep their objects while it is false. Independent servers have no instance of this step,
  # because it would make each host wait for the others.
  step "mismatch" {
    for_each = local.replication_instances
    query {
      run = "printf %s \"$MISMATCH\""
      environment = {
        MISMATCH = element(concat(local.mismatches, [
          try(local.clusters[host.name].role, "") == "primary" && host.name != local.primary
          ? "Run the switchover procedure for ${local.primary}, which rejoins the old primary ${host.name}."
          : ""
        ]), 0)
      }
      warning       = "The PostgreSQL steps are skipped, because the servers do not match the configuration."
      known_in_plan = true
    }
  }

  # Installing a different major version would start an empty cluster next to the cluster that holds the data.
  step "same_version" {
    description = "checks that no cluster of another major version exists"

    command {
      run = <<-EOT
        [ ! -d ${local.config_directory} ] || exit 0
        for other in /etc/postgresql/*/main; do
          [ -d "$other" ] || continue
          echo "$other is of another version. Move its data with pg_upgradecluster first." >&2
          exit 1
        done
      EOT
    }
    allow_findings = { "reliability/unguarded-command" = "This command is a read-only check. It runs again when major_version changes." }
  }

  # The options of a rule are not printed, because they may include a password.
  step "existing" {
    when = !var.replace_existing
    query {
      run           = <<-EOT
        [ -e ${local.config_directory}/pg_hba.conf ] || exit 0
        ! ${local.as_postgres} grep -q 'Managed by Conn3x' ${local.config_directory}/pg_hba.conf || exit 0
        server=$(systemctl show --value -p MainPID ${local.unit})
        ss -Hltnp 2>/dev/null | awk -v server="$server" 'BEGIN { kept = "\n" ENVIRON["KEPT"] "\n" } index($0, "pid=" server ",") { any = $4; sub(/.*:/, "*:", any); if (!index(kept, "\n" $4 "\n") && !index(kept, "\n" any "\n")) print $4 }'
        ${local.as_postgres} awk '
          { sub(/#.*/, "") } NF { $1 = $1 }
          NF && !index("\n" ENVIRON["RULES"] "\n", "\n" $0 "\n") { print "pg_hba.conf line " NR ":", $1, $2, $3, $4, ($1 == "local" ? "" : $5) }
        ' ${local.config_directory}/pg_hba.conf
      EOT
      environment   = { RULES = join("\n", local.access_rules, local.debian_rules), KEPT = local.kept_sockets }
      cwd           = "/"
      known_in_plan = true
    }
    lifecycle {
      postcondition {
        condition     = self.skipped || self.stdout == ""
        error_message = "PostgreSQL would stop accepting connections on these addresses, or by these rules. Declare them in the variables listen, port and access, or set replace_existing = true.\n${self.skipped ? "" : self.stdout}"
      }
    }
  }

  locals {
    matches    = alltrue([for check in step.mismatch : check.stdout == null || check.stdout == ""])
    replicates = local.is_replicated && local.matches
  }

  # These packages create the postgres user and the client, but no cluster.
  step "replication_packages" {
    when = local.replicates
    package {
      names = ["postgresql-common", "postgresql-client-${var.major_version}"]
    }
  }

  # This step and the guard have no instance without replication, because a live condition would keep their files.
  step "replication_password" {
    for_each = local.replication_instances
    when     = local.matches
    file {
      path           = local.password_file
      secret_content = "*:*:*:replicator:${replace(coalesce(var.replication_password, "-"), "/[:\\\\]/", "\\$0")}\n"
      owner          = "postgres"
      mode           = "0600"
    }
  }

  step "replication_tool" {
    when = local.is_replicated
    file {
      path    = local.replication_tool
      content = "#!/bin/sh\n# Managed by Conn3x: changes by hand are reverted.\nself=${host.name}\n${local.tool_script}"
      owner   = "root"
      mode    = "0700"
    }
  }

  step "cluster" {
    when = local.replicates
    custom {
      name   = "cluster ${var.major_version}/main"
      read   = "[ -d ${local.config_directory} ] || [ -e ${local.new_marker} ]"
      create = "${local.replication_tool} prepare ${local.primary}"
    }
  }

  # A server that starts with the stock settings would need a restart.
  step "package" {
    when = local.matches
    package {
      name           = "postgresql-${var.major_version}"
      start_services = local.is_replicated ? null : false
    }
  }

  # The validation runs as root, so it must not read postgresql.auto.conf from the real data directory.
  step "settings" {
    when = local.matches
    file {
      path     = local.path
      content  = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        listen_addresses = '${join(",", var.listen)}'
        ${join("\n", [for name, value in local.settings : "${name} = '${replace(value, "/['\\\\]/", "$0$0")}'"])}
      EOT
      owner    = "postgres"
      group    = "postgres"
      mode     = "0640"
      validate = "${local.bin_directory}/postgres -C port -D / -c config_file=%s"
    }
    notify    = [handler.reload, handler.restart_if_needed]
    on_remove = "keep"
  }

  step "access" {
    when = local.matches
    file {
      path    = "${local.config_directory}/pg_hba.conf"
      content = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        ${join("\n", local.access_rules)}${length(var.access) + length(local.members) == 0 ? "\n" : ""}
      EOT
      owner   = "postgres"
      group   = "postgres"
      mode    = "0640"
    }
    notify    = [handler.reload]
    on_remove = "keep"
  }

  step "confirmed" {
    when = local.replicates
    custom {
      name   = "permission to start ${local.unit}"
      read   = host.name == local.primary ? "[ -e ${local.confirmed_marker} ]" : "true"
      create = "${local.replication_tool} confirm"
    }
  }

  # An old primary must not accept writes after a failover. The + runs the check as root.
  step "guard" {
    for_each = local.replication_instances
    when     = local.matches
    systemd_unit {
      name    = "${local.unit}.service"
      drop_in = "replication"
      content = <<-EOT
        [Unit]
        Wants=network-online.target
        After=network-online.target

        [Service]
        ExecStartPre=+${local.replication_tool} guard
      EOT
    }
  }

  # Clients already list a rebuilt host. Its empty cluster would reject their logins, and they would not try the next server.
  # A new host is cloned further down, once the primary admits it.
  step "rebuilt" {
    description = "clones a rebuilt host before it accepts connections"

    when = local.replicates && host.name != local.primary
    command {
      argv   = [local.replication_tool, "clone", local.primary]
      unless = "${local.is_in_use} || ! ${local.replication_tool} can-clone ${local.primary}"
    }
  }

  # This unit starts all clusters at boot. It is active even if they are stopped, so the next step manages the
  # cluster's own unit.
  step "at_boot" {
    when = local.matches
    service {
      name    = "postgresql"
      enabled = true
    }
  }

  # The installation has not started this unit, and "systemctl reload postgresql" fails while it is inactive. The step makes up
  # for that only if the server has never run, and obeys policy-rc.d as the package would.
  step "first_start" {
    when = local.matches && !local.is_replicated
    custom {
      name   = "first start of postgresql.service"
      read   = <<-EOT
        [ "$(systemctl show --value -p ActiveEnterTimestampMonotonic postgresql 2>/dev/null)" = 0 ] || exit 0
        data=$(pg_lsclusters -h ${var.major_version} main 2>/dev/null | awk '{ print $6 }')
        [ ! -e "$data/postmaster.opts" ] || exit 0
        /usr/sbin/policy-rc.d postgresql start >/dev/null 2>&1
        [ $? = 101 ]
      EOT
      create = "systemctl start postgresql"
    }
  }

  step "service" {
    when = local.matches
    service {
      name    = local.unit
      running = true
    }
  }

  # A stopped server has no overrides to report, because the step above already shows it.
  step "overrides" {
    when = local.matches
    custom {
      name = "settings of ${local.unit}"
      cwd  = "/"
      # A new setting makes the step read the server again.
      environment = { QUERY = local.altered, SETTINGS = step.settings.revision }
      want        = "in effect"
      read        = <<-EOT
        [ -d ${local.data_directory} ] || exit 1
        ${local.query} "$QUERY" 2>/dev/null | sed 's|$| is overridden in ${local.data_directory}/postgresql.auto.conf|' | grep . || echo in effect
      EOT
      update      = <<-EOT
        ${local.query} "$QUERY" | while read -r name; do ${local.query} "ALTER SYSTEM RESET $name" || exit; done
      EOT
    }
    notify = [handler.reload, handler.restart_if_needed]
  }

  module "other_files" {
    source   = "conn3x//overrides"
    when     = local.matches
    path     = local.path
    revision = step.settings.revision
    settings = merge(local.settings, { listen_addresses = join(",", var.listen) })
    user     = "postgres"
    files    = "${local.own_query} \"SELECT sourcefile FROM pg_file_settings WHERE sourcefile NOT LIKE '%/postgresql.auto.conf' ORDER BY seqno\" | uniq"
    in_use   = "${local.own_query} \"SELECT name || '=' || setting FROM pg_file_settings ORDER BY seqno\""
  }

  handler "reload" {
    expose             = true
    restore_on_failure = true

    service {
      name   = local.unit
      action = "reload"
    }

    # A reload reports success even if the settings, the TLS files or the access rules are invalid. PostgreSQL then keeps
    # the old ones, and fails at its next start. The rules for finding a library are in
    # https://www.postgresql.org/docs/15/xfunc-c.html#XFUNC-C-DYNLOAD.
    check {
      command {
        run  = <<-EOT
          setting() { ${local.bin_directory}/postgres -D ${local.config_directory} -C "$1"; }
          ssl=$(setting ssl) && cd "$(setting data_directory)" || exit
          fail() { echo "$*" >&2; exit 1; }

          if [ "$ssl" = on ]; then
            certificate=$(setting ssl_cert_file) key=$(setting ssl_key_file)
            expected=$(openssl x509 -in "$certificate" -noout -pubkey) && head -c 1 -- "$key" >/dev/null || exit
            # An encrypted key cannot be compared without its passphrase.
            [ -n "$(setting ssl_passphrase_command)" ] || [ "$(openssl pkey -in "$key" -passin pass: -pubout)" = "$expected" ] ||
              fail "The certificate $certificate does not match the key $key. Correct ssl_cert_file or ssl_key_file."
          fi

          is_installed() {
            case $1:$2 in
              *:*/*) echo "$2" ;;
              local_*) echo '$libdir/plugins/'"$2" ;;
              *) setting dynamic_library_path | tr : '\n' | while read -r directory; do echo "$directory/$2"; done ;;
            esac | sed 's|^$libdir|${local.library_directory}|' |
              while read -r file; do [ ! -f "$file" ] && [ ! -f "$file.so" ] || echo found; done | grep -q .
          }
          for list in shared_preload_libraries session_preload_libraries local_preload_libraries; do
            setting "$list" | tr , '\n' | tr -d '"' | while read -r library; do
              [ -z "$library" ] || is_installed "$list" "$library" ||
                fail "$list lists \"$library\", which is not installed. Correct the name, or install its package in an earlier step."
            done || exit
          done
        EOT
        user = "postgres"
        cwd  = "/"
      }
    }

    # A failed connection is ignored, because the new rules may be needed to repair it.
    check {
      command {
        run = "! ${local.access_errors} | grep ."
        cwd = "/"
      }
    }

    verify {
      wait_for {
        command = "cd / && errors=$(${local.access_errors}) && echo \"$errors\" && [ -z \"$errors\" ]"
        timeout = 30
      }
    }
  }

  # After a reload, pg_settings shows which changed settings require a restart. The query fails if the server is down,
  # so this handler also starts it after a restore.
  handler "restart_if_needed" {
    description = "restarts PostgreSQL if a setting requires it"

    when               = var.restart
    restore_on_failure = true

    command {
      run = <<-EOT
        [ "$(${local.query} 'SELECT count(*) FROM pg_settings WHERE pending_restart')" != 0 ] || exit 0
        ${local.is_replicated ? "${local.replication_tool} await-limits || exit\n" : ""}since=$(date +%s)
        systemctl restart ${local.unit} || { journalctl -q -o cat -u ${local.unit} --since "@$since" | tail -n 20 >&2; exit 1; }
      EOT
      cwd = "/"
    }
  }

  step "pending_settings" {
    when       = !var.restart && local.matches
    depends_on = [handler.reload, handler.restart_if_needed]
    query {
      run     = "${local.query} \"SELECT string_agg(name, ' ') FROM pg_settings WHERE pending_restart\" 2>/dev/null || true"
      cwd     = "/"
      warning = "PostgreSQL needs a restart. Restart ${local.unit}, or set restart = true. These settings are not in effect yet:"
    }
  }

  step "address_tools" {
    when       = length(local.addresses) > 0
    depends_on = [handler.reload, handler.restart_if_needed]
    package {
      name = "iproute2"
    }
  }

  # The keys are positions, because an address may be known only after apply.
  step "socket" {
    for_each = { for index, address in var.listen : index => address }
    when     = local.matches && contains(local.addresses, each.value)
    custom {
      name = "${local.unit} on ${each.value}"
      cwd  = "/"
      want = "listening on port ${var.port}"
      # Without restart, a changed address or port is allowed to wait for the next manual restart.
      read   = <<-EOT
        ss -Hltn src '[${each.value}]' 2>/dev/null | grep -q ':${var.port} ' ||
          %{if !var.restart}${local.query} "SELECT 1 FROM pg_settings WHERE pending_restart AND name IN ('listen_addresses', 'port')" 2>/dev/null | grep -q . || %{endif}{ echo not listening; exit; }
        echo listening on port ${var.port}
      EOT
      update = <<-EOT
        ip -o address show to ${each.value} | grep -q . ||
          { echo "The host has no address ${each.value}. Create its interface before this module, or remove it from listen." >&2; exit 1; }
        ${var.restart ? "systemctl restart ${local.unit}" : "echo 'PostgreSQL does not listen on ${each.value}. Restart ${local.unit}.' >&2; exit 1"}
      EOT
    }
  }

  # If an address does not appear within a minute, the server starts without it, and the next plan shows that.
  step "wait_at_boot" {
    when = length(local.addresses) > 0
    systemd_unit {
      name    = "${local.unit}.service"
      drop_in = "addresses"
      content = <<-EOT
        [Service]
        ${join("\n", formatlist("ExecStartPre=-timeout 60 sh -c 'until ip -o address show to %s -tentative | grep -q .; do sleep 1; done'", local.addresses))}
      EOT
    }
  }

  step "replicator" {
    when       = local.replicates
    depends_on = [handler.reload, handler.restart_if_needed]
    postgresql_role {
      name        = "replicator"
      password    = var.replication_password
      login       = true
      replication = true
      login_port  = var.port
    }
  }

  # The access rules only apply to new connections.
  step "members" {
    description = "makes the standbys log in again, which disconnects a removed one"

    when = local.is_replicated
    command {
      argv     = [local.replication_tool, "disconnect"]
      triggers = { access = step.access.revision }
    }
  }

  step "standby" {
    when = local.replicates
    custom {
      name   = "replicated data in ${local.data_directory}"
      read   = local.is_in_use
      create = "${local.replication_tool} clone ${local.primary}"
    }
  }

  step "metrics" {
    when = local.replicates
    timer {
      name        = "postgresql-replication-metrics"
      description = "Report the replication lag to the node exporter"
      on_calendar = "minutely"
      command     = "${local.replication_tool} metrics"
    }
  }

  step "role" {
    for_each   = var.roles
    when       = local.matches
    depends_on = [handler.reload, handler.restart_if_needed]
    postgresql_role {
      name             = each.key
      password         = lookup(var.passwords, each.key, null)
      login            = each.value.login
      superuser        = each.value.superuser
      create_database  = each.value.create_database
      replication      = each.value.replication
      connection_limit = each.value.connection_limit
      member_of        = each.value.member_of
      settings         = each.value.settings
      login_port       = var.port
    }

    # The instances of a loop have no order, so a member can have its turn before its group exists.
    retries {
      attempts = length(setintersection(each.value.member_of, keys(var.roles))) > 0 ? 5 : 1
      interval = "2s"
    }
  }

  step "database" {
    for_each = var.databases
    when     = local.matches
    postgresql_database {
      name       = each.key
      owner      = each.value.owner
      encoding   = each.value.encoding
      locale     = each.value.locale
      extensions = each.value.extensions
      login_port = var.port
    }
  }
}

output "port" {
  description = "The TCP port that PostgreSQL listens on."
  value       = var.port
}

output "unit" {
  description = "The name of the cluster's systemd unit."
  value       = local.unit
}

output "addresses" {
  description = "The addresses of all servers with replication, starting with the primary. Clients also set target_session_attrs=read-write."
  value       = distinct(concat([for name, address in local.members : address if name == local.primary], values(local.members)))
}
