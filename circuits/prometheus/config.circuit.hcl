locals {
  header = "# Managed by Conn3x: changes by hand are reverted."

  rules_file           = "/etc/prometheus/conn3x-rules.yml"
  password_file        = "/etc/prometheus/alertmanager-password"
  web_config_file      = "/etc/prometheus/alertmanager-web.yml"
  alertmanager_address = "127.0.0.1:9093"
  blackbox_address     = "127.0.0.1:9115"
  alertmanager_login   = { username = "prometheus", password_file = local.password_file }

  # An IPv6 address needs brackets before a port.
  listen           = replace(var.listen, "/.*:.*/", "[$0]")
  target_addresses = { for name, target in var.targets : name => replace(try(target.address, target), "/.*:.*/", "[$0]") }

  node_job = {
    job_name       = "node"
    static_configs = [for name, address in local.target_addresses : { targets = ["${address}:${var.target_port}"], labels = { host = name } }]
  }

  # The blackbox exporter is scraped in place of each server.
  certificate_job = {
    job_name     = "certificate"
    metrics_path = "/probe"
    static_configs = flatten([for name, server in var.certificates : [for target in coalescelist(server.hosts, [""]) : {
      targets = ["${lookup(local.target_addresses, target, name)}:${server.port}"]
      labels  = { certificate = name, host = target }
    }]])
    relabel_configs = [
      { source_labels = ["certificate"], target_label = "__param_module" },
      { source_labels = ["__address__"], target_label = "__param_target" },
      { source_labels = ["__address__"], target_label = "instance" },
      { replacement = local.blackbox_address, target_label = "__address__" },
    ]
  }

  prometheus_config = {
    global         = { scrape_interval = "${var.interval}s", evaluation_interval = "${var.interval}s" }
    rule_files     = [local.rules_file]
    alerting       = { alertmanagers = [{ static_configs = [{ targets = [local.alertmanager_address] }], basic_auth = local.alertmanager_login }] }
    scrape_configs = concat([local.node_job, local.certificate_job], [for name, job in var.scrape_configs : merge(job, { job_name = name })])
  }

  # A verified handshake would hide the date of a certificate that has expired or is from a private authority.
  # Each name needs its own module, because version 0.23 ignores the parameter hostname in a TCP probe.
  blackbox_config = {
    modules = { for name in keys(var.certificates) : name => {
      prober = "tcp"
      tcp    = { tls = true, preferred_ip_protocol = "ip4", tls_config = { server_name = name, insecure_skip_verify = true } }
    } }
  }

  email_configs = [for email in [var.email] : {
    to            = join(", ", email.to)
    from          = email.from
    smarthost     = email.relay
    require_tls   = !can(regex("^(localhost|127\\.0\\.0\\.1):", email.relay))
    auth_username = email.user
    auth_password = var.email_password
    send_resolved = true
  } if email != null]

  alertmanager_config = {
    route = {
      receiver       = "default"
      group_by       = ["alertname"]
      group_wait     = "${var.interval}s"
      group_interval = "${10 * var.interval}s"
    }
    receivers = [merge(var.integrations, {
      name            = "default"
      email_configs   = concat(local.email_configs, try(var.integrations.email_configs, []))
      webhook_configs = concat([for url in compact([var.webhook_url]) : { url = url }], try(var.integrations.webhook_configs, []))
    })]
  }
}
