variable "relay" {
  description = "The name of the SMTP server that receives all mail. Its certificate must be valid for this name."
  type        = string
  nullable    = false

  validation {
    condition     = can(regex("^[\\w.-]+$", var.relay))
    error_message = "The relay must be a host name without brackets or a port, such as smtp.example.org."
  }
}

variable "port" {
  description = "The port of the relay. Port 465 uses implicit TLS, and other ports use STARTTLS."
  type        = number
  default     = 587
  nullable    = false

  validation {
    condition     = var.port >= 1 && var.port <= 65535
    error_message = "The port must be between 1 and 65535."
  }
}

variable "user" {
  description = "The user name for the relay. If it is null, Postfix does not authenticate."
  type        = string
  default     = null

  validation {
    condition     = var.user == null || can(regex("^[^\\s:]+$", var.user))
    error_message = "The user name must not be empty or contain spaces or colons."
  }
}

variable "password" {
  description = "The password for the relay. It is not stored in plans or the state."
  type        = string
  default     = ""
  nullable    = false
  sensitive   = true
  ephemeral   = true

  validation {
    condition     = (var.user == null) == (var.password == "")
    error_message = "Set both user and password, or neither."
  }

  validation {
    condition     = can(regex("^(.*\\S)?$", var.password))
    error_message = "The password must not contain line breaks or end with a space."
  }
}

variable "sender" {
  description = "The address that replaces local senders such as root. Most providers accept only senders that belong to the account."
  type        = string
  default     = null

  validation {
    condition     = var.sender == null || can(regex("^[\\w.+=-]+@[\\w.-]+$", var.sender))
    error_message = "The sender must be a plain address, such as servers@example.org."
  }
}

variable "aliases" {
  description = "The addresses that receive the mail for local users, keyed by user name."
  type        = map(list(string))
  default     = {}
  nullable    = false

  validation {
    condition     = alltrue([for name, targets in var.aliases : can(regex("^[\\w.-]+( [\\w.+='-]+(@[\\w.-]+)?)+$", join(" ", concat([name], targets))))])
    error_message = "Each alias must map a user name to at least one address or other alias. Files and commands are not supported."
  }
}

variable "settings" {
  description = "Additional parameters for main.cf, which override those of the module. They are stored in plans and the state."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition     = !contains(keys(var.settings), "smtp_sasl_password_maps")
    error_message = "A password in settings would be stored in the state. Use the user and password variables instead of smtp_sasl_password_maps."
  }
}

variable "replace_existing" {
  description = "Whether the first apply may stop an existing mail server from receiving mail on its network addresses. By default, the plan fails and names them."
  type        = bool
  default     = false
  nullable    = false
}
