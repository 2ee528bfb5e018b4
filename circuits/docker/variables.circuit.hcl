variable "origin" {
  description = "The origin of the packages: distribution or vendor. By default, Docker's own repository is only used if the distribution lacks Compose 2, as Debian 12 does."
  type        = string
  default     = null

  validation {
    condition     = contains(["distribution", "vendor"], coalesce(var.origin, "vendor"))
    error_message = "The origin must be distribution or vendor."
  }
}

variable "log_max_size" {
  description = "The size at which a container's log is rotated, such as 500k, 10m or 1g."
  type        = string
  default     = "10m"
  nullable    = false

  validation {
    condition     = can(regex("^[1-9][0-9]*[kmg]$", var.log_max_size))
    error_message = "The size must be a whole number followed by k, m or g, such as 10m."
  }
}

variable "log_max_files" {
  description = "The number of log files to keep for each container."
  type        = number
  default     = 3
  nullable    = false

  validation {
    condition     = var.log_max_files >= 1 && floor(var.log_max_files) == var.log_max_files
    error_message = "The number of log files must be a whole number of at least 1."
  }
}

variable "settings" {
  description = "Additional keys of /etc/docker/daemon.json, such as registry-mirrors. They replace the module's keys of the same name, except that log-opts is merged with the log limits."
  type        = any
  default     = {}
  nullable    = false

  validation {
    condition     = can(keys(var.settings)) && !can(var.settings.hosts)
    error_message = "The settings must be an object without hosts, which conflicts with the option -H in docker.service."
  }
}

variable "replace_existing" {
  description = "Whether the first apply may remove the keys that an existing daemon.json has. By default, the plan fails and names them."
  type        = bool
  default     = false
  nullable    = false
}
