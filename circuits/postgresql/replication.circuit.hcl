# All hosts get the same settings, and only the file standby.signal makes one a standby. A switchover therefore causes no drift.
locals {
  is_replicated = var.replication != null
  primary       = try(var.replication.primary, "")
  members       = { for name, member in circuit.postgresql.hosts : name => try(var.replication.addresses[name], member.address) if local.is_replicated }
}

locals {
  replication_instances = toset(local.is_replicated ? ["servers"] : [])

  replication_tool = "/usr/local/sbin/postgresql-replication"
  password_file    = "/etc/postgresql-common/replicator.pgpass"

  # The first marker stands for a cluster that the module has created and not used yet. The second one permits a primary
  # to start until the next boot.
  new_marker       = "/var/lib/postgresql-replication/${var.major_version}.new"
  confirmed_marker = "/run/postgresql-replication/${var.major_version}.confirmed"

  is_in_use = "[ -e ${local.data_directory} ] && [ ! -e ${local.new_marker} ]"

  peer_login = "port=${var.port} user=replicator passfile=${local.password_file} sslmode=require connect_timeout=2"

  # A standby ignores connect_timeout, so it needs tcp_user_timeout to get past a dead host.
  # Without replication slots, a dead standby cannot retain more WAL than a living one. A copy uses a temporary slot.
  replication_settings = local.is_replicated ? {
    primary_conninfo            = "host=${join(",", values(local.members))} ${local.peer_login} tcp_user_timeout=5000 target_session_attrs=read-write"
    wal_keep_size               = var.replication.retained_wal
    max_slot_wal_keep_size      = var.replication.retained_wal
    wal_retrieve_retry_interval = "1s"
  } : {}

  replication_rules = [
    for address in local.members :
    "hostssl replication replicator ${address}${can(cidrhost("${address}/32", 0)) ? (strcontains(address, ":") ? "/128" : "/32") : ""} scram-sha-256"
  ]

  # This prints "none", or "ROLE SYSTEM_IDENTIFIER TIMELINE". It reads only files, so that it also describes a stopped server.
  # Objects that users create have an OID of at least 16384. The control file lags behind a promotion, unlike the history files.
  describe_cluster = <<-EOT
    cd / || exit
    data=${local.data_directory}
    pg() { ${local.as_postgres} "$@"; }
    has_data() { pg find "$data/base" -maxdepth 2 | awk -F/ '$NF + 0 >= 16384 { found = 1 } END { exit !found }'; }
    control() { pg env LC_ALL=C ${local.bin_directory}/pg_controldata "$data" | sed -n "s/^$1: *//p" | grep -x '[0-9][0-9]*'; }
    describe() {
      if [ ! -e "$data" ]; then echo none; return; fi
      if pg test -e "$data/standby.signal"; then role=standby
      elif [ -e ${local.new_marker} ] && ! has_data; then echo none; return
      else role=primary; fi
      system=$(control 'Database system identifier') && timeline=$(control "Latest checkpoint's TimeLineID") || return
      newest=$(pg ls "$data/pg_wal" | sed -n 's/^\([0-9A-F]\{8\}\)\.history$/\1/p' | tail -n 1)
      [ $((0x0$newest)) -le "$timeline" ] || timeline=$((0x$newest))
      echo "$role $system $timeline"
    }
  EOT
}

# A host controls its own description, so anything unexpected counts as missing.
locals {
  clusters = {
    for name, status in circuit.postgresql.steps.status : name => regex("^(?P<role>primary|standby) (?P<system>\\d+) (?P<timeline>\\d+)\\n$", status.stdout)
    if can(regex("^(primary|standby) \\d+ \\d+\\n$", status.stdout))
  }
}

locals {
  systems   = distinct([for cluster in local.clusters : cluster.system])
  timeline  = max(0, [for cluster in local.clusters : tonumber(cluster.timeline)]...)
  primaries = [for name, cluster in local.clusters : name if cluster.role == "primary" && tonumber(cluster.timeline) == local.timeline]
  standbys  = [for name, cluster in local.clusters : name if cluster.role == "standby" && tonumber(cluster.timeline) == local.timeline]
  found     = join(", ", [for name, cluster in local.clusters : "${name} is a ${cluster.role} on timeline ${cluster.timeline}"])

  # The first case that applies describes the mismatch.
  mismatches = compact([
    length(local.systems) <= 1 ? "" : "${join(" and ", keys(local.clusters))} do not hold copies of one cluster. Where the data is not needed, run \"pg_dropcluster --stop ${var.major_version} main\".",
    length(local.primaries) <= 1 ? "" : "Stop the server whose writes you can spare, and run the switchover procedure for the other one: ${local.found}.",
    length(local.clusters) == 0 || contains(local.primaries, local.primary) ? "" : (
      length(local.primaries) > 0
      ? "Set replication.primary = \"${element(concat(local.primaries, [""]), 0)}\", because ${local.found}."
      : "Run the switchover procedure for ${element(concat(local.standbys, [""]), 0)}, and then set replication.primary to that host. There is no primary: ${local.found}."
    ),
  ])
}
