variable "ports" {
  description = "The ports that the SSH server listens on. If the list is empty, the current ports are kept."
  type        = list(number)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for port in var.ports : port >= 1 && port <= 65535])
    error_message = "Each port must be between 1 and 65535."
  }
}

variable "root_login" {
  description = "The value of PermitRootLogin: no, prohibit-password or forced-commands-only."
  type        = string
  default     = "no"
  nullable    = false

  validation {
    condition     = contains(["no", "prohibit-password", "forced-commands-only"], var.root_login)
    error_message = "The value of root_login must be \"no\", \"prohibit-password\" or \"forced-commands-only\"."
  }
}

variable "allow_users" {
  description = "The users who are allowed to log in. If the list is empty, all users are allowed."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = !contains(var.allow_users, "")
    error_message = "The allow_users list must not contain an empty string. A list with only an empty string would allow all users."
  }
}

variable "allow_groups" {
  description = "The groups whose members are allowed to log in. If the list is empty, all groups are allowed. If allow_users is also set, a user must match both lists."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = !contains(var.allow_groups, "")
    error_message = "The allow_groups list must not contain an empty string. A list with only an empty string would allow all groups."
  }
}

variable "forwarding" {
  description = "Whether to allow port, socket and agent forwarding. Enable this on jump hosts."
  type        = bool
  default     = false
  nullable    = false
}

variable "settings" {
  description = "Keywords from sshd_config(5) that extend or override the module's settings. Set a keyword to null to omit it."
  type        = map(string)
  default     = {}
  nullable    = false
}

variable "matches" {
  description = "Match blocks that override settings for specific connections, keyed by a name of your choice. sshd reads them in the order of their names and uses the first matching value, so give overlapping blocks names such as 10-admin and 20-sftp."
  type = map(object({
    match    = string # Group sftp
    settings = map(string)
  }))
  default  = {}
  nullable = false
}

variable "on_remove" {
  description = "With \"keep\", the SSH server settings stay in place when the module or the host is removed. With \"delete\", Conn3x restores the distribution's settings. Apply a change of this variable before the removal."
  type        = string
  default     = "keep"
  nullable    = false

  validation {
    condition     = contains(["keep", "delete"], var.on_remove)
    error_message = "The value must be \"keep\" or \"delete\"."
  }
}
