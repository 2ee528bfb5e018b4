variable "major_version" {
  description = "The major version of PostgreSQL. It must be available in the host's package repositories. Debian 12 provides version 15."
  type        = number
  nullable    = false

  validation {
    condition     = var.major_version >= 13 && floor(var.major_version) == var.major_version
    error_message = "The value of major_version must be a whole number that is 13 or greater."
  }
}

variable "listen" {
  description = "The addresses to listen on, such as host.address. Use * for all addresses."
  type        = list(string)
  default     = ["localhost"]
  nullable    = false

  validation {
    condition     = alltrue([for address in var.listen : can(regex("^(\\*|[\\w.:%-]+)$", address))])
    error_message = "Each entry in listen must be an IP address, a host name or \"*\"."
  }
}

variable "port" {
  description = "The TCP port that PostgreSQL listens on."
  type        = number
  default     = 5432
  nullable    = false

  validation {
    condition     = var.port >= 1024 && var.port <= 65535
    error_message = "The port must be between 1024 and 65535, because PostgreSQL does not run as root and would fail to start."
  }
}

variable "settings" {
  description = "Parameters for postgresql.conf. The module adds the quotes around each value."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition     = length(setintersection([for name in keys(var.settings) : lower(name)], ["port", "listen_addresses", "data_directory", "hba_file"])) == 0
    error_message = "The settings map must not contain port, listen_addresses, data_directory or hba_file. Use the port and listen variables for the first two. The other two cannot be changed."
  }

  validation {
    condition     = !anytrue([for value in var.settings : can(regex("password\\s*=|://[^/]*:[^/]*@", value))])
    error_message = "A password in settings would be stored in the state. In primary_conninfo, use the passfile parameter instead."
  }
}

variable "restart" {
  description = "Whether to restart PostgreSQL when a changed setting requires it. If false, such settings take effect at the next manual restart, and plans warn about them until then. After a port change, the role and database steps fail until that restart."
  type        = bool
  default     = true
  nullable    = false
}

variable "access" {
  description = "Rules that allow password logins over the network. Connections from the host itself are always allowed."
  type = list(object({
    database = string
    role     = string
    from     = string # 10.0.1.0/24
    tls      = optional(bool, true)
  }))
  default  = []
  nullable = false

  validation {
    condition     = alltrue([for rule in var.access : can(cidrhost(rule.from, 0))])
    error_message = "The from attribute must be a network in CIDR notation, such as 10.0.1.0/24 or 10.0.1.5/32."
  }

  validation {
    condition     = alltrue([for rule in var.access : can(regex("^[\\w.-]+ \\+?[\\w.-]+$", "${rule.database} ${rule.role}"))])
    error_message = "The database and role attributes must each be a single name or \"all\"."
  }
}

variable "roles" {
  description = "The database roles to create, keyed by name."
  type = map(object({
    login            = optional(bool, true)
    superuser        = optional(bool, false)
    create_database  = optional(bool, false)
    replication      = optional(bool, false)
    connection_limit = optional(number, -1)
    member_of        = optional(list(string), []) # other keys, or existing roles such as pg_monitor
    settings         = optional(map(string), {})
  }))
  default  = {}
  nullable = false

  validation {
    condition     = !contains(keys(var.roles), "postgres")
    error_message = "Remove postgres from roles. The module uses that role to manage the other roles."
  }
}

variable "passwords" {
  description = "Passwords, keyed by role name. They are not stored in plans or the state."
  type        = map(string)
  default     = {}
  nullable    = false
  sensitive   = true
  ephemeral   = true

  validation {
    condition     = alltrue([for role in keys(var.passwords) : contains(keys(var.roles), role)])
    error_message = "Each key of passwords must be the name of a role that is defined in roles."
  }
}

variable "databases" {
  description = "The databases to create, keyed by name."
  type = map(object({
    owner      = string
    encoding   = optional(string, "UTF8")
    locale     = optional(string, "C.UTF-8")
    extensions = optional(list(string), [])
  }))
  default  = {}
  nullable = false
}

variable "replication" {
  description = "Streams the data of one host to all other hosts of the circuit. By default, each host is an independent server."
  type = object({
    primary      = string                    # the name of a host
    addresses    = optional(map(string), {}) # by host name, if it is not host.address
    retained_wal = optional(string, "2GB")   # how far a standby may fall behind before it needs a new copy
  })
  default = null

  validation {
    condition     = can(regex("^\\d+(MB|GB|TB)$", try(var.replication.retained_wal, "1GB")))
    error_message = "The value of retained_wal must be a size such as \"512MB\" or \"2GB\"."
  }
}

variable "replication_password" {
  description = "The password of the role replicator, which replication requires. It is not stored in plans or the state."
  type        = string
  default     = null
  sensitive   = true
  ephemeral   = true

  validation {
    condition     = var.replication == null || can(regex("^[^\\r\\n]+$", var.replication_password))
    error_message = "Replication requires a replication_password without line breaks."
  }
}

variable "replace_existing" {
  description = "Whether the first apply may remove the addresses and access rules that an existing server has. By default, the plan fails and names them."
  type        = bool
  default     = false
  nullable    = false
}
