variable "servers" {
  description = "The time servers to use. Each entry can include options from chrony.conf(5), for example \"time.cloudflare.com nts\"."
  type        = list(string)
  default     = []
  nullable    = false
}

variable "pools" {
  description = "The NTP pools to use. A pool is a name that resolves to several servers. If both pools and servers are empty, the Debian pool is used."
  type        = list(string)
  default     = []
  nullable    = false
}

variable "allow" {
  description = "The networks that are allowed to use this host as a time server."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for network in var.allow : can(cidrhost(network, 0))])
    error_message = "Each entry in allow must be a network in CIDR notation, such as 10.0.0.0/8."
  }
}

variable "set_clock" {
  description = "Whether chrony adjusts the system clock. Set it to false in containers, which share the clock of their host. chrony then only tracks the time."
  type        = bool
  default     = true
  nullable    = false
}

variable "wait_seconds" {
  description = "The number of seconds to wait for synchronisation after a change before the apply fails. Set it to 0 to skip the wait."
  type        = number
  default     = 60
  nullable    = false

  validation {
    condition     = var.wait_seconds >= 0
    error_message = "The value of wait_seconds must not be negative."
  }
}

variable "directives" {
  description = "Additional lines for chrony.conf."
  type        = list(string)
  default     = []
  nullable    = false
}

variable "replace_existing" {
  description = "Whether the first apply may stop serving time to the networks that an existing configuration allows. By default, the plan fails and names them."
  type        = bool
  default     = false
  nullable    = false
}
