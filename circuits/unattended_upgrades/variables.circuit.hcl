variable "origins" {
  description = "Patterns for additional repositories to install upgrades from, such as \"site=apt.postgresql.org\". The distribution's security updates are always installed."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for origin in var.origins : can(regex("^\\w+=[^\"\\n]*$", origin))])
    error_message = "Each origin must be a pattern such as \"origin=Debian,label=Debian\"."
  }
}

variable "exclude" {
  description = "Regular expressions for packages that are never upgraded automatically. Each expression is matched against the start of the package name."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for pattern in var.exclude : can(regex("^[^*+?\"\\n][^\"\\n]*$", pattern))])
    error_message = "Each entry in exclude must be a regular expression without double quotes. For example, use \".*-dev\" instead of \"*-dev\". An empty string is not allowed, because it would exclude every package."
  }
}

variable "schedule" {
  description = "The start time of the upgrades, as a systemd.time(7) calendar event. Each run is delayed randomly by up to 15 minutes."
  type        = string
  default     = "02:00"
  nullable    = false
}

variable "mail" {
  description = "The email address to notify when an upgrade fails. The host must be able to send email."
  type        = string
  default     = ""
  nullable    = false

  validation {
    condition     = can(regex("^[^\"\\n]*$", var.mail))
    error_message = "The value of mail must be an email address without double quotes."
  }
}

variable "reboot_windows" {
  description = "The time windows in which a host reboots if an upgrade requires it. Each host uses the first entry that matches its name or one of its groups. A host with no matching entry is never rebooted."
  type = list(object({
    start   = string # "Sun 04:00", in the host's time zone
    minutes = optional(number, 60)
    on      = optional(list(string), ["all"])
  }))
  default  = []
  nullable = false

  validation {
    condition     = alltrue([for window in var.reboot_windows : window.minutes >= 1 && window.minutes <= 1440])
    error_message = "The length of a reboot window must be between 1 and 1440 minutes."
  }
}

variable "on_remove" {
  description = "With \"keep\", automatic upgrades and reboots stay configured when the module or the host is removed. With \"delete\", Conn3x deletes their configuration. Apply a change of this variable before the removal."
  type        = string
  default     = "keep"
  nullable    = false

  validation {
    condition     = contains(["keep", "delete"], var.on_remove)
    error_message = "The value must be \"keep\" or \"delete\"."
  }
}
