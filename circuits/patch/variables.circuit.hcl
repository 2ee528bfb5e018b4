variable "security_only" {
  description = "Whether to install only security updates and the packages that they need."
  type        = bool
  default     = false
  nullable    = false
}

variable "exclude" {
  description = "The packages that keep their installed versions. The wildcards * and ? are supported, as in \"postgresql-*\"."
  type        = list(string)
  default     = null
}

variable "allow_removal" {
  description = "The packages that the upgrade may remove. The wildcards * and ? are supported. The plan fails if another package would be removed."
  type        = list(string)
  default     = null
}

variable "reboot" {
  description = "When to reboot after the upgrade: \"if_required\", \"always\" or \"never\"."
  type        = string
  default     = "if_required"
  nullable    = false

  validation {
    condition     = contains(["if_required", "always", "never"], var.reboot)
    error_message = "The value of reboot must be \"if_required\", \"always\" or \"never\"."
  }
}

variable "restart" {
  description = "Which services to restart: \"never\" only reports those that run old code, and \"outdated\" installs needrestart and restarts them. Hosts without apt only report."
  type        = string
  default     = "never"
  nullable    = false

  validation {
    condition     = contains(["never", "outdated"], var.restart)
    error_message = "The value of restart must be \"never\" or \"outdated\"."
  }
}

variable "restart_exclude" {
  description = "The services that are not restarted, in addition to those that needrestart excludes. The wildcards * and ? are supported, as in \"postgresql*\"."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for name in var.restart_exclude : can(regex("^[\\w:.@*?-]+$", name))])
    error_message = "Each entry in restart_exclude must be the name of a service, which may contain the wildcards * and ?."
  }
}

variable "services" {
  description = "The systemd units that must be active afterwards, such as [\"nginx\"]."
  type        = set(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for name in var.services : can(regex("^\\w[\\w:.@\\\\-]*$", name))])
    error_message = "Each entry in services must be the name of a systemd unit, such as \"nginx\" or \"getty@tty1.service\"."
  }
}

variable "health_url" {
  description = "A URL that must return status 200 afterwards, such as \"http://localhost:8080/health\"."
  type        = string
  default     = null
}

variable "health_url_from" {
  description = "The machine that requests health_url: \"host\", which needs curl or wget, or \"controller\"."
  type        = string
  default     = "host"
  nullable    = false
}

variable "timeout" {
  description = "The number of seconds to wait for the reboot, for the restarts, and then for each check."
  type        = number
  default     = 600
  nullable    = false
}
