variable "pools" {
  description = "The pools of PHP processes, keyed by name. Use one pool for each application. The user of a pool must exist."
  type = map(object({
    user        = optional(string, "www-data")
    settings    = optional(map(string), {}) # pool directives: { "pm.max_children" = 20, "php_admin_value[memory_limit]" = "256M" }
    environment = optional(map(string), {})
  }))
  nullable = false

  validation {
    condition     = length(var.pools) > 0
    error_message = "The pools map must contain at least one pool, because PHP-FPM does not start without one."
  }

  validation {
    condition     = alltrue([for name in keys(var.pools) : can(regex("^\\w[\\w.-]*$", name)) && !contains(["global", "php-fpm"], lower(name))])
    error_message = "The keys of pools are used in socket names. They must contain only letters, digits, dots, hyphens and underscores. The names global and php-fpm are reserved."
  }

  validation {
    condition     = alltrue([for pool in var.pools : length(setintersection(keys(pool.settings), ["listen", "user"])) == 0])
    error_message = "The settings of a pool must not contain listen or user. Use the sockets output and the pool's user attribute."
  }

  validation {
    condition     = alltrue(flatten([for pool in var.pools : [for value in pool.settings : can(regex("^(\"(\\\\.|[^\"])*\"|'[^']*'|[^;\"'])*$", value)) || !strcontains(value, ";")]]))
    error_message = "PHP ignores the rest of a pool's setting after a semicolon. Include quotes in the value, as in \"'2;/var/lib/php/sessions'\"."
  }

  validation {
    condition     = alltrue(flatten([for pool in var.pools : [for value in pool.environment : can(regex("^[^$\\n][^\\n]*$", value))]]))
    error_message = "Each value in the environment of a pool must be one line that is not empty and does not start with $, because PHP-FPM cannot pass on other values."
  }
}

variable "extensions" {
  description = "The extensions to install, named like their packages without the prefix, such as mysql for php8.2-mysql."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for name in var.extensions : !can(regex("^php[0-9.]*-", name))])
    error_message = "Name each extension without the prefix of its package, such as \"mysql\" instead of \"php-mysql\"."
  }
}

variable "settings" {
  description = "Directives of php.ini for all pools. The values are written literally, without added quotes."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition     = alltrue([for value in var.settings : can(regex("^(\"(\\\\.|[^\"])*\"|'[^']*'|[^;\"'])*$", value)) || !strcontains(value, ";")])
    error_message = "PHP ignores the rest of a value after a semicolon. Include quotes in the value, as in \"'2;/var/lib/php/sessions'\"."
  }
}

variable "php_version" {
  description = "The version of PHP, such as \"8.2\". It must be available in the host's package repositories. Defaults to the version of the host's Debian or Ubuntu release."
  type        = string
  default     = null

  validation {
    condition     = var.php_version == null || can(regex("^\\d+\\.\\d+$", var.php_version))
    error_message = "The value of php_version must be a major and a minor version, such as \"8.2\"."
  }
}

variable "replace_existing" {
  description = "Whether the first apply may stop the pools that the host already has. By default, the plan fails and names them."
  type        = bool
  default     = false
  nullable    = false
}
