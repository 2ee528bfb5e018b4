variable "listen" {
  description = "The addresses to listen on, such as host.address. Prefix an address with a hyphen to let Redis start even if that address is unavailable."
  type        = list(string)
  default     = ["127.0.0.1", "-::1"]
  nullable    = false

  validation {
    condition     = length(var.listen) > 0
    error_message = "The listen list must contain at least one address."
  }
}

variable "port" {
  description = "The TCP port that Redis listens on."
  type        = number
  default     = 6379
  nullable    = false

  validation {
    condition     = var.port >= 1024 && var.port <= 65535
    error_message = "The port must be between 1024 and 65535, because Redis does not run as root and would fail to start."
  }
}

variable "password" {
  description = "The password that clients authenticate with. It is required if Redis listens on a non-loopback address. It is not stored in plans or the state."
  type        = string
  default     = ""
  nullable    = false
  sensitive   = true
  ephemeral   = true

  validation {
    condition     = can(regex("^([^\\s\"\\\\]{16,})?$", var.password))
    error_message = "The password must be at least 16 characters long, because Redis does not limit the rate of login attempts. It must not contain spaces, double quotes or backslashes."
  }

  validation {
    condition     = var.password != "" || local.settings.protected-mode == "no" || alltrue([for address in var.listen : can(regex("^-?(127\\.|::1$|localhost$)", address))])
    error_message = "Without a password, Redis only accepts clients on loopback addresses. Set a password, or add protected-mode = \"no\" to settings."
  }
}

variable "max_memory" {
  description = "The memory limit for data, such as 512mb. Set it to 0 for no limit."
  type        = string
  default     = "0"
  nullable    = false

  validation {
    condition     = can(regex("^(?i)\\d+([kmg]b?)?$", var.max_memory))
    error_message = "The value of max_memory must be a size, such as 512mb or 2gb."
  }
}

variable "eviction" {
  description = "The policy that applies when max_memory is reached. For example, noeviction rejects writes, and allkeys-lru evicts the least recently used keys."
  type        = string
  default     = "noeviction"
  nullable    = false

  validation {
    condition     = can(regex("^(noeviction|volatile-ttl|(allkeys|volatile)-(lru|lfu|random))$", var.eviction))
    error_message = "The value of eviction must be a Redis maxmemory-policy, such as noeviction or allkeys-lru."
  }
}

variable "append_only" {
  description = "Whether to log every write to an append-only file, in addition to taking snapshots."
  type        = bool
  default     = false
  nullable    = false
}

variable "settings" {
  description = "Additional directives for redis.conf. They are stored in plans and the state."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition     = length(setintersection([for name in keys(var.settings) : lower(name)], ["bind", "port", "requirepass", "maxmemory", "maxmemory-policy", "appendonly"])) == 0
    error_message = "The settings map must not contain bind, port, requirepass, maxmemory, maxmemory-policy or appendonly. Use the variables listen, port, password, max_memory, eviction and append_only instead."
  }

  validation {
    condition     = !anytrue([for name, value in var.settings : can(regex("(?im)^\\s*((${join("|", local.secret_directives)})\\s|user\\s.*[\\s\"']>)", "${name} ${value}"))])
    error_message = "A password in settings would be stored in the state. Use secret_settings instead. In a user directive, specify the password as a hash in the form #SHA256."
  }
}

variable "secret_settings" {
  description = "Unquoted values for the directives masterauth, tls-key-file-pass and tls-client-key-file-pass. They are not stored in plans or the state."
  type        = map(string)
  default     = {}
  nullable    = false
  sensitive   = true
  ephemeral   = true

  validation {
    condition     = alltrue([for name, value in var.secret_settings : contains(local.secret_directives, name) && !strcontains(value, "\n")])
    error_message = "The keys of secret_settings must be masterauth, tls-key-file-pass or tls-client-key-file-pass, and the values must not contain line breaks."
  }
}

variable "replace_existing" {
  description = "Whether the first apply may close the addresses on which an existing server listens, or turn off its append-only file or its memory limit. By default, the plan fails and names them."
  type        = bool
  default     = false
  nullable    = false
}
