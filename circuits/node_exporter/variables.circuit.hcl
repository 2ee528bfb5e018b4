variable "listen" {
  description = "The address to listen on, such as host.address. Use an empty string for all addresses. The exporter has no authentication by default, so restrict access with a firewall."
  type        = string
  default     = ""
  nullable    = false

  validation {
    condition     = can(regex("^([\\w.-]*|([0-9a-fA-F]*:){2}[0-9a-fA-F:]*|\\[[0-9a-fA-F:]+\\])$", var.listen))
    error_message = "The value of listen must be an address without a port."
  }
}

variable "port" {
  description = "The TCP port that the exporter listens on."
  type        = number
  default     = 9100
  nullable    = false

  validation {
    condition     = var.port >= 1024 && var.port <= 65535
    error_message = "The port must be between 1024 and 65535, because the exporter does not run as root."
  }
}

variable "collectors" {
  description = "The collectors to enable (true) or disable (false)."
  type        = map(bool)
  default     = {}
  nullable    = false

  validation {
    condition     = alltrue([for name in keys(var.collectors) : can(regex("^[\\w.-]+$", name))])
    error_message = "Collector names must contain only letters, digits, dots, hyphens and underscores."
  }
}

variable "arguments" {
  description = "Additional command-line arguments, such as --web.config.file=PATH to enable TLS and authentication."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for argument in var.arguments : can(regex("^--[^\\s'\"\\\\]+$", argument))])
    error_message = "Each argument must have the form --name=value or --name, and must not contain spaces, quotes or backslashes."
  }
}

variable "labels" {
  description = "Labels to add to the conn3x_host_info metric. The host label is always set."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition     = alltrue([for name in keys(var.labels) : can(regex("^[a-zA-Z]\\w*$", name))])
    error_message = "Label names must start with a letter and contain only letters, digits and underscores."
  }

  validation {
    condition     = alltrue([for name, value in var.labels : name != "host" && can(regex("^[^\\n]*$", value))])
    error_message = "Label values must not contain line breaks, and the label name \"host\" is reserved."
  }
}
