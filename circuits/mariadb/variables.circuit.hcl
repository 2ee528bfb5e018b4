variable "listen" {
  description = "The addresses to listen on, such as host.address. Use * for all addresses. More than one address requires MariaDB 10.11 or later."
  type        = list(string)
  default     = ["127.0.0.1"]
  nullable    = false

  validation {
    condition     = length(var.listen) > 0 && alltrue([for address in var.listen : can(regex("^(\\*|[\\w.:%-]+)$", address))])
    error_message = "The listen list must not be empty, and each entry must be an IP address, a host name or \"*\"."
  }
}

variable "port" {
  description = "The TCP port that MariaDB listens on."
  type        = number
  default     = 3306
  nullable    = false

  validation {
    condition     = var.port >= 1024 && var.port <= 65535
    error_message = "The port must be between 1024 and 65535, because MariaDB does not run as root and would fail to start."
  }
}

variable "settings" {
  description = "Options for the server, such as innodb_buffer_pool_size. The module adds the quotes around each value."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition     = length(setintersection([for name in keys(var.settings) : replace(lower(name), "-", "_")], ["port", "bind_address", "socket"])) == 0
    error_message = "The settings map must not contain port, bind_address or socket. Use the port and listen variables for the first two. The socket cannot be changed."
  }

  validation {
    condition     = !anytrue([for name in keys(var.settings) : can(regex("(?i)(sst.auth|report.password)$", name))])
    error_message = "A password in settings would be stored in the state. Write it to a file in /etc/mysql/mariadb.conf.d with secret_content instead."
  }
}

variable "users" {
  description = "The accounts to create, keyed by user name. Each needs an entry in passwords, unless its plugin is unix_socket."
  type = map(object({
    host             = optional(string, "localhost")   # where the user connects from, such as 10.0.1.%
    grants           = optional(map(list(string)), {}) # privileges for each database, or for * as the whole server
    plugin           = optional(string)                # unix_socket admits the system user of the same name
    require_tls      = optional(bool, false)
    connection_limit = optional(number, 0)
  }))
  default  = {}
  nullable = false

  validation {
    condition     = !contains(keys(var.users), "root")
    error_message = "Remove root from users. The module uses that account to manage the other accounts."
  }
}

variable "passwords" {
  description = "Passwords, keyed by user name. They are not stored in plans or the state."
  type        = map(string)
  default     = {}
  nullable    = false
  sensitive   = true
  ephemeral   = true

  validation {
    condition     = alltrue([for user in keys(var.passwords) : contains(keys(var.users), user)])
    error_message = "Each key of passwords must be the name of a user that is defined in users."
  }

  validation {
    condition     = alltrue([for name, user in var.users : user.plugin != null || contains(keys(var.passwords), name) || name == "root"])
    error_message = "Each user needs an entry in passwords, unless its plugin is unix_socket."
  }
}

variable "databases" {
  description = "The databases to create, keyed by name. The owner receives all privileges on its database."
  type = map(object({
    owner         = optional(string)
    character_set = optional(string, "utf8mb4")
    collation     = optional(string)
  }))
  default  = {}
  nullable = false

  validation {
    condition     = length(setsubtract(compact([for database in var.databases : database.owner]), keys(var.users))) == 0
    error_message = "The owner of a database must be the name of a user that is defined in users."
  }
}

variable "replace_existing" {
  description = "Whether the first apply may close the addresses on which an existing server listens. By default, the plan fails and names them."
  type        = bool
  default     = false
  nullable    = false
}
