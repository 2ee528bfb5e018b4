variable "umask" {
  description = "The umask for login shells."
  type        = string
  default     = "027"
  nullable    = false

  validation {
    condition     = can(regex("^0[0-7]{2}$", var.umask))
    error_message = "The umask must be a quoted string of three octal digits that starts with 0, such as \"027\"."
  }
}

variable "home_mode" {
  description = "The permissions of new home directories that useradd creates."
  type        = string
  default     = "0700"
  nullable    = false

  validation {
    condition     = can(regex("^07[0145]{2}$", var.home_mode))
    error_message = "The value of home_mode must be a mode such as \"0700\" or \"0750\". Only the owner may have write access, because sshd otherwise rejects the user's keys."
  }
}

variable "idle_minutes" {
  description = "The number of minutes after which an idle login shell exits. With 0, the module sets no timeout."
  type        = number
  default     = 0
  nullable    = false

  validation {
    condition     = var.idle_minutes >= 0
    error_message = "The value of idle_minutes must not be negative."
  }
}

variable "max_processes" {
  description = "The maximum number of processes and threads in the login sessions of each user. The limit does not apply to root."
  type        = number
  default     = 4096
  nullable    = false

  validation {
    condition     = var.max_processes >= 100
    error_message = "The value of max_processes must be at least 100."
  }
}

variable "cron_users" {
  description = "The users who are allowed to use crontab, in addition to root."
  type        = set(string)
  default     = []
  nullable    = false
}

variable "su_group" {
  description = "The group whose members are allowed to use su."
  type        = string
  default     = "sudo"
  nullable    = false

  validation {
    condition     = can(regex("^[\\w.-]+$", var.su_group))
    error_message = "The value of su_group must be a valid group name."
  }
}

variable "lock_root" {
  description = "Whether to lock the root password. Locking it also prevents root from logging in to the emergency shell on the console. If false, the password is not changed."
  type        = bool
  default     = false
  nullable    = false
}

variable "on_remove" {
  description = "With \"keep\", the restrictions stay in place when the module or the host is removed. With \"delete\", Conn3x deletes them. Apply a change of this variable before the removal."
  type        = string
  default     = "keep"
  nullable    = false

  validation {
    condition     = contains(["keep", "delete"], var.on_remove)
    error_message = "The value must be \"keep\" or \"delete\"."
  }
}
