variable "sysctl" {
  description = "The kernel parameters to set, both immediately and at every boot."
  type        = map(string)
  default     = {}
  nullable    = false
}

variable "modules" {
  description = "The kernel modules to load, each with a map of options, for example { br_netfilter = {} }."
  type        = map(map(string))
  default     = {}
  nullable    = false
}

variable "blocked_modules" {
  description = "The kernel modules to unload and prevent from loading."
  type        = set(string)
  default     = []
  nullable    = false

  validation {
    condition     = length(setintersection(var.blocked_modules, keys(var.modules))) == 0
    error_message = "A kernel module cannot be listed in both modules and blocked_modules."
  }
}

variable "arguments" {
  description = "The arguments that GRUB adds to the kernel command line. By default, the boot loader configuration is not changed."
  type        = list(string)
  default     = null

  validation {
    condition     = alltrue([for argument in coalesce(var.arguments, []) : can(regex("^\\w[\\w.,:=/@+-]*$", argument))])
    error_message = "Each argument must have the form NAME or NAME=VALUE, and must not contain spaces, quotes or dollar signs."
  }
}

variable "reboot" {
  description = "Whether to reboot the host when the arguments change. If false, the module only creates /run/reboot-required."
  type        = bool
  default     = false
  nullable    = false
}

variable "on_remove" {
  description = "With \"keep\", the kernel settings stay in place when the module or the host is removed. With \"delete\", Conn3x deletes them. Apply a change of this variable before the removal."
  type        = string
  default     = "keep"
  nullable    = false

  validation {
    condition     = contains(["keep", "delete"], var.on_remove)
    error_message = "The value must be \"keep\" or \"delete\"."
  }
}
