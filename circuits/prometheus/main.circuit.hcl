locals {
  addresses = [for address in [var.listen] : address if can(cidrhost("${address}/32", 0)) && !can(regex("^(127\\.|0\\.0\\.0\\.0$|::1?$)", address))]

  url              = "http://${contains(["", "0.0.0.0", "::"], var.listen) ? "127.0.0.1" : local.listen}:${var.port}"
  has_certificates = length(var.certificates) > 0

  replaced_files = concat(
    ["/etc/default/prometheus", "/etc/prometheus/prometheus.yml"],
    ["/etc/default/prometheus-alertmanager", "/etc/prometheus/alertmanager.yml", "/etc/prometheus/amtool.yml"],
    local.has_certificates ? ["/etc/default/prometheus-blackbox-exporter", "/etc/prometheus/blackbox.yml"] : [],
  )
}

circuit "prometheus" {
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

  # dpkg records the hash of each configuration file as its package shipped it.
  step "existing" {
    when = !var.replace_existing
    query {
      run           = <<-EOT
        shipped=$(dpkg-query -W -f '$${Conffiles}\n' 'prometheus*' 2>/dev/null)
        for file in ${join(" ", local.replaced_files)}; do
          [ -e "$file" ] && ! grep -q 'Managed by Conn3x' "$file" || continue
          echo "$shipped" | grep -qF " $file $(md5sum <"$file" | cut -d' ' -f1)" || echo "$file"
        done
      EOT
      known_in_plan = true
    }
    lifecycle {
      postcondition {
        condition     = self.skipped || self.stdout == ""
        error_message = "The module would replace these edited files. Move their jobs, rules, receivers and retention time to the module's variables, and then set replace_existing = true. Prometheus deletes samples that are older than retention_days.\n${self.skipped ? "" : self.stdout}"
      }
    }
  }

  # The stock configurations listen on all addresses, and so would the recommended node exporter.
  # In the listed releases, promtool is part of the prometheus package.
  step "package" {
    package {
      names = concat(
        ["prometheus", "prometheus-alertmanager", "curl"],
        contains(["bullseye", "bookworm", "focal", "jammy"], host.facts.os.codename) ? [] : ["promtool"],
        local.has_certificates ? ["prometheus-blackbox-exporter"] : [],
      )
      install_recommends = false
      start_services     = false
    }
  }

  # Without a password, every local user could silence alerts, and read the webhook's URL from Alertmanager 0.25.
  # The password is random, so the lowest cost of bcrypt is enough.
  step "alertmanager_password" {
    description = "creates the password of Alertmanager's API"

    command {
      run    = <<-EOT
        set -e; umask 027
        head -c 30 /dev/urandom | base64 >${local.password_file}.new
        salt=$(head -c 16 /dev/urandom | md5sum | cut -c1-21)
        hash=$(perl -e 'chomp(my $password = <STDIN>); print crypt($password, q($2b$04$) . "@ARGV.")' "$salt" <${local.password_file}.new)
        echo "basic_auth_users: { ${local.alertmanager_login.username}: '$hash' }" >${local.web_config_file}.new
        chgrp prometheus ${local.password_file}.new ${local.web_config_file}.new
        rm -f ${local.password_file}
        mv ${local.web_config_file}.new ${local.web_config_file}
        mv ${local.password_file}.new ${local.password_file}
      EOT
      unless = "[ -s ${local.password_file} ] && [ -s ${local.web_config_file} ]"
    }
  }

  step "amtool" {
    for_each = {
      "amtool.yml"      = yamlencode({ "alertmanager.url" = "http://${local.alertmanager_address}", "http.config.file" = "/etc/prometheus/amtool-http.yml" })
      "amtool-http.yml" = yamlencode({ basic_auth = local.alertmanager_login })
    }
    file {
      path         = "/etc/prometheus/${each.key}"
      content      = "${local.header}\n${each.value}"
      default_mode = "0644"
    }
    allow_findings = { "reliability/missing-handler" = "Only amtool reads these files." }
  }

  # An empty cluster address closes port 9094, on which anyone could join and silence alerts.
  step "alertmanager_arguments" {
    file {
      path         = "/etc/default/prometheus-alertmanager"
      content      = "${local.header}\nARGS='--web.listen-address=${local.alertmanager_address} --web.config.file=${local.web_config_file} --cluster.listen-address='\n"
      default_mode = "0644"
    }
    notify = [handler.restart_alertmanager]
  }

  step "alertmanager_config" {
    file {
      path           = "/etc/prometheus/alertmanager.yml"
      secret_content = "${local.header}\n${yamlencode(local.alertmanager_config)}"
      owner          = "root"
      group          = "prometheus"
      mode           = "0640"
      validate       = "amtool check-config %s"
    }
    notify    = [handler.restart_alertmanager]
    on_remove = "delete"
  }

  step "blackbox_arguments" {
    when = local.has_certificates
    file {
      path         = "/etc/default/prometheus-blackbox-exporter"
      content      = "${local.header}\nARGS='--web.listen-address=${local.blackbox_address} --config.file=/etc/prometheus/blackbox.yml'\n"
      default_mode = "0644"
    }
    notify = [handler.restart_blackbox]
  }

  step "blackbox_config" {
    when = local.has_certificates
    file {
      path         = "/etc/prometheus/blackbox.yml"
      content      = "${local.header}\n${yamlencode(local.blackbox_config)}"
      default_mode = "0644"
      validate     = "prometheus-blackbox-exporter --config.check --config.file %s"
    }
    notify = [handler.restart_blackbox]
  }

  step "arguments" {
    file {
      path         = "/etc/default/prometheus"
      content      = "${local.header}\nARGS='--web.listen-address=${local.listen}:${var.port} --storage.tsdb.retention.time=${var.retention_days}d'\n"
      default_mode = "0644"
    }
    notify = [handler.restart]
  }

  step "rules" {
    file {
      path          = local.rules_file
      content       = "${local.header}\n${yamlencode(local.rules)}"
      default_mode  = "0644"
      private_group = "prometheus"
      validate      = "promtool check rules %s"
    }
    notify    = [handler.reload]
    on_remove = "keep"
  }

  step "config" {
    file {
      path          = "/etc/prometheus/prometheus.yml"
      content       = "${local.header}\n${yamlencode(local.prometheus_config)}"
      default_mode  = "0644"
      private_group = "prometheus"
      validate      = "promtool check config %s"
    }
    notify = [handler.reload]
  }

  # The service fails if it starts before the address of a tunnel or a bridge exists. The + lifts the unit's sandbox.
  step "wait_at_boot" {
    when = length(local.addresses) > 0
    systemd_unit {
      name    = "prometheus.service"
      drop_in = "addresses"
      content = <<-EOT
        [Service]
        ${join("\n", formatlist("ExecStartPre=-+timeout 60 sh -c 'until ip -o address show to %s -tentative | grep -q .; do sleep 1; done'", local.addresses))}
      EOT
    }
  }

  step "service" {
    for_each = toset(concat(["prometheus", "prometheus-alertmanager"], local.has_certificates ? ["prometheus-blackbox-exporter"] : []))
    service {
      name    = each.key
      running = true
      enabled = true
    }
    on_remove = "delete"
  }

  handler "restart_alertmanager" {
    restore_on_failure = true

    service {
      name   = "prometheus-alertmanager"
      action = "restart"
    }

    verify {
      wait_for {
        command = "amtool cluster show"
        timeout = 20
      }
    }
  }

  handler "restart_blackbox" {
    when               = local.has_certificates
    restore_on_failure = true

    service {
      name   = "prometheus-blackbox-exporter"
      action = "restart"
    }

    verify {
      wait_for {
        command = "curl -q -fsS --noproxy '*' http://${local.blackbox_address}/metrics | grep -x 'blackbox_exporter_config_last_reload_successful 1'"
        timeout = 20
      }
    }
  }

  handler "restart" {
    restore_on_failure = true

    service {
      name   = "prometheus"
      action = "restart"
    }

    verify {
      wait_for {
        port    = var.port
        process = "prometheus"
        timeout = 20
      }
    }
  }

  handler "reload" {
    expose             = true
    restore_on_failure = true

    service {
      name   = "prometheus"
      action = "reload"
    }

    # The calling circuit can notify this handler about files that a scrape job refers to.
    check {
      command { run = "promtool check config /etc/prometheus/prometheus.yml" }
    }

    # After a start, Prometheus replays its write-ahead log before it loads the configuration.
    verify {
      wait_for {
        command = "curl -q -fsS --globoff --noproxy '*' '${local.url}/-/ready'"
        timeout = 300
      }
    }

    # A reload only sends a signal, so it succeeds even if Prometheus rejects the files.
    verify {
      wait_for {
        command = "sleep 1; curl -q -fsS --globoff --noproxy '*' '${local.url}/metrics' | grep -x 'prometheus_config_last_reload_successful 1'"
        timeout = 10
      }
    }
  }
}

output "url" {
  description = "The URL of Prometheus on its own host, for example for a data source of Grafana."
  value       = local.url
}
