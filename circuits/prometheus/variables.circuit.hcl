variable "targets" {
  description = "The hosts whose node exporter is scraped, such as circuit.baseline.hosts, or a map from host names to addresses."
  type        = any
  nullable    = false

  validation {
    condition     = can([for name in keys(var.targets) : regex("^([\\w.-]+|[0-9a-fA-F]*(:[0-9a-fA-F.]*){2,})$", try(var.targets[name].address, var.targets[name]))])
    error_message = "The targets must be the hosts of a circuit, or a map from host names to addresses without a port."
  }
}

variable "target_port" {
  description = "The TCP port of the node exporter on the targets."
  type        = number
  default     = 9100
  nullable    = false

  validation {
    condition     = var.target_port >= 1 && var.target_port <= 65535
    error_message = "The value of target_port must be between 1 and 65535."
  }
}

variable "certificates" {
  description = "The TLS servers whose certificates are checked, keyed by DNS name. Each is checked on the targets that hosts names, or else at the name's own address."
  type        = map(object({ port = optional(number, 443), hosts = optional(list(string), []) }))
  default     = {}
  nullable    = false

  validation {
    condition     = alltrue([for name, server in var.certificates : can(regex("^[\\w.-]+$", name)) && server.port >= 1 && server.port <= 65535])
    error_message = "Each key of certificates must be a DNS name such as shop.example.org, and each port must be between 1 and 65535."
  }

  validation {
    condition     = can([for server in var.certificates : [for name in server.hosts : var.targets[name]]])
    error_message = "Each entry in the hosts of a certificate must be the name of a host in targets."
  }
}

variable "webhook_url" {
  description = "A URL that receives the alerts as JSON. It is not stored in plans or the state."
  type        = string
  default     = ""
  nullable    = false
  sensitive   = true
  ephemeral   = true

  validation {
    condition     = can(regex("^(https?://[^\\s/]\\S*)?$", var.webhook_url))
    error_message = "The value of webhook_url must start with http:// or https://, and must not contain spaces or line breaks."
  }

  validation {
    condition     = var.webhook_url != "" || var.email != null || length(var.integrations) > 0
    error_message = "Nobody would receive the alerts. Set webhook_url, email or integrations."
  }
}

variable "email" {
  description = "The mail that reports the alerts. The default relay is the host's own mail server. Any other relay must offer TLS with a valid certificate."
  type = object({
    to    = list(string)
    from  = string
    relay = optional(string, "localhost:25") # or smtp.example.org:587
    user  = optional(string, "")
  })
  default = null

  validation {
    condition     = var.email == null || can(regex("^[\\w.-]+:\\d+$", var.email.relay))
    error_message = "The relay of email must have the form HOST:PORT, such as smtp.example.org:587."
  }

  validation {
    condition     = var.email == null || can(regex("^[^\\s@]+@[\\w.-]+( [^\\s@]+@[\\w.-]+)+$", join(" ", concat([var.email.from], var.email.to))))
    error_message = "The email needs a sender and at least one recipient, each a plain address such as admin@example.org."
  }
}

variable "email_password" {
  description = "The password of the user in email. It is not stored in plans or the state."
  type        = string
  default     = ""
  nullable    = false
  sensitive   = true
  ephemeral   = true

  validation {
    condition     = (try(var.email.user, "") == "") == (var.email_password == "")
    error_message = "Set both email.user and email_password, or neither."
  }
}

variable "integrations" {
  description = "Further settings of Alertmanager's receiver, such as slack_configs or pagerduty_configs. They are not stored in plans or the state."
  type        = any
  default     = {}
  nullable    = false
  sensitive   = true
  ephemeral   = true

  validation {
    condition     = can([for name in keys(var.integrations) : regex("^[a-z0-9]+_configs$", name)])
    error_message = "Each key of integrations must be a setting of an Alertmanager receiver, such as slack_configs."
  }
}

variable "thresholds" {
  description = "The limits of the built-in alerts."
  type = object({
    disk_percent            = optional(number, 90)
    backup_hours            = optional(number, 36)
    replication_lag_seconds = optional(number, 60)
    certificate_days        = optional(number, 14)
  })
  default  = {}
  nullable = false

  validation {
    condition     = min(values(var.thresholds)...) > 0 && var.thresholds.disk_percent < 100
    error_message = "Each threshold must be greater than 0, and disk_percent must be less than 100."
  }
}

variable "rules" {
  description = "Your own alerts, keyed by name. An entry with the name of a built-in alert replaces it, and null removes it."
  type = map(object({
    expr        = string
    summary     = optional(string, "")
    alert_after = optional(number) # defaults to the module's alert_after
    labels      = optional(map(string), {})
  }))
  default  = {}
  nullable = false

  validation {
    condition     = alltrue([for name in keys(var.rules) : can(regex("^[A-Za-z_]\\w*$", name))])
    error_message = "Alert names must contain only letters, digits and underscores, and must not start with a digit."
  }
}

variable "scrape_configs" {
  description = "Additional scrape jobs in the format of prometheus.yml, keyed by job name. They are stored in plans and the state, so use settings such as password_file for secrets."
  type        = any
  default     = {}
  nullable    = false

  validation {
    condition     = try(length(setintersection(keys(var.scrape_configs), ["node", "certificate"])) == 0, false)
    error_message = "The value of scrape_configs must be a map from job names to their settings. The names \"node\" and \"certificate\" are reserved."
  }
}

variable "interval" {
  description = "The number of seconds between two scrapes, and between two evaluations of the rules."
  type        = number
  default     = 30
  nullable    = false

  validation {
    condition     = contains(range(1, 121), var.interval)
    error_message = "The interval must be a whole number of seconds between 1 and 120, because Prometheus ignores a sample after five minutes."
  }
}

variable "alert_after" {
  description = "The number of seconds for which a condition must hold before its alert is sent."
  type        = number
  default     = 300
  nullable    = false

  validation {
    condition     = var.alert_after >= 0
    error_message = "The value of alert_after must not be negative."
  }
}

variable "retention_days" {
  description = "The number of days after which Prometheus deletes samples."
  type        = number
  default     = 15
  nullable    = false

  validation {
    condition     = var.retention_days >= 1 && floor(var.retention_days) == var.retention_days
    error_message = "The value of retention_days must be a whole number of at least 1."
  }
}

variable "listen" {
  description = "The address of Prometheus's web interface and API, such as host.address. Use an empty string for all addresses. They have no authentication, so restrict access with a firewall."
  type        = string
  default     = "127.0.0.1"
  nullable    = false

  validation {
    condition     = can(regex("^([\\w.-]*|([0-9a-fA-F]*:){2}[0-9a-fA-F:]*)$", var.listen))
    error_message = "The value of listen must be an address without brackets or a port."
  }
}

variable "port" {
  description = "The TCP port that Prometheus listens on."
  type        = number
  default     = 9090
  nullable    = false

  validation {
    condition     = var.port >= 1024 && var.port <= 65535
    error_message = "The port must be between 1024 and 65535, because Prometheus does not run as root."
  }
}

variable "replace_existing" {
  description = "Whether the first apply may replace configuration files that were edited on the host. By default, the plan fails and names them."
  type        = bool
  default     = false
  nullable    = false
}
