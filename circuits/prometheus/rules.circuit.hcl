# The backup module writes no metric, so its last success is derived from the state of its units.
locals {
  backup_seconds = ceil(var.thresholds.backup_hours * 3600)

  backup_records = [
    {
      record = "backup:last_start_timestamp_seconds"
      expr   = "max by (host, backup) (label_replace(node_systemd_timer_last_trigger_seconds{name=~'restic-.+'}, 'backup', '$1', 'name', '(.+)[.]timer'))"
    },
    {
      record = "backup:inactive"
      expr   = "max by (host, backup) (label_replace(node_systemd_unit_state{name=~'restic-.+[.]service', state='inactive'}, 'backup', '$1', 'name', '(.+)[.]service'))"
    },
    # A run has succeeded if its service is inactive again. That excludes a run before the last boot, which clears a
    # failure, and one that was triggered too recently to have started. Otherwise, the previous value stays.
    # A backup without a known success counts from its last start, or else from the moment at which it was first seen.
    {
      record = "backup:last_success_timestamp_seconds"
      expr   = <<-EOT
        (
          (backup:last_start_timestamp_seconds offset ${2 * var.interval}s > on (host) group_left max by (host) (node_boot_time_seconds) and backup:inactive == 1)
          or last_over_time(backup:last_success_timestamp_seconds[${local.backup_seconds}s])
          or backup:last_start_timestamp_seconds > 0
          or backup:last_start_timestamp_seconds + time()
        ) and backup:last_start_timestamp_seconds
      EOT
    },
  ]
}

locals {
  built_in_alerts = {
    HostDown = {
      expr    = "up{job='node'} == 0"
      summary = "The node exporter of {{ $labels.host }} does not respond at {{ $labels.instance }}."
    }
    # Like df, the first ratio leaves out the blocks that are reserved for root.
    DiskFull = {
      expr    = <<-EOT
        (
          100 * (1 - node_filesystem_avail_bytes / (node_filesystem_size_bytes - node_filesystem_free_bytes + node_filesystem_avail_bytes)) > ${var.thresholds.disk_percent}
          or 100 * (1 - node_filesystem_files_free / node_filesystem_files) > ${var.thresholds.disk_percent}
        ) and node_filesystem_readonly == 0
      EOT
      summary = "{{ $labels.mountpoint }} on {{ $labels.host }} has used {{ printf \"%.0f\" $value }}% of its space or inodes."
    }
    UnitFailed = {
      expr    = "node_systemd_unit_state{state='failed'} == 1"
      summary = "{{ $labels.name }} has failed on {{ $labels.host }}."
    }
    BackupOld = {
      expr    = "time() - backup:last_success_timestamp_seconds > ${local.backup_seconds}"
      summary = "{{ $labels.backup }} on {{ $labels.host }} has not succeeded for {{ humanizeDuration $value }}."
    }
    ReplicationLag = {
      expr    = "postgresql_replication_lag_seconds > ${var.thresholds.replication_lag_seconds}"
      summary = "PostgreSQL on {{ $labels.host }} {{ if eq (print $value) \"+Inf\" }}is stopped or does not replicate{{ else }}is {{ humanizeDuration $value }} behind its primary{{ end }}."
    }
    CertificateExpiring = {
      expr    = "(probe_ssl_earliest_cert_expiry - time()) / 86400 < ${var.thresholds.certificate_days}"
      summary = "The certificate of {{ $labels.certificate }} at {{ $labels.instance }} has {{ printf \"%.1f\" $value }} days left."
    }

    # The remaining alerts report that one of the others has no data.
    CertificateUnreachable = {
      expr    = "probe_success{job='certificate'} == 0"
      summary = "The TLS handshake for {{ $labels.certificate }} at {{ $labels.instance }} fails."
    }
    CollectorFailed = {
      expr    = "node_scrape_collector_success{collector=~'filesystem|systemd'} == 0"
      summary = "The {{ $labels.collector }} collector of the node exporter fails on {{ $labels.host }}."
    }
    ScrapeFailed = {
      expr    = "up{job!='node'} == 0"
      summary = "The job {{ $labels.job }} cannot scrape {{ $labels.instance }}."
    }
  }

  alerts = [for name, rule in merge(local.built_in_alerts, var.rules) : {
    alert       = name
    expr        = rule.expr
    "for"       = "${ceil(coalesce(try(rule.alert_after, null), var.alert_after))}s"
    labels      = try(rule.labels, {})
    annotations = { summary = rule.summary }
  } if rule != null]

  rules = { groups = [{ name = "conn3x", rules = concat(local.backup_records, local.alerts) }] }
}
