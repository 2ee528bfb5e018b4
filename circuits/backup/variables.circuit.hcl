variable "name" {
  description = "A name that distinguishes multiple backups on the same host. The wrapper script and the timer are named restic-NAME."
  type        = string
  default     = "backup"
  nullable    = false

  validation {
    condition     = can(regex("^[a-z0-9][a-z0-9_-]*$", var.name))
    error_message = "The name must start with a lower-case letter or a digit, and contain only lower-case letters, digits, hyphens and underscores."
  }
}

variable "repository" {
  description = "A directory or any other location that restic supports. Each host uses a separate repository under this location, named after the host."
  type        = string
  nullable    = false

  validation {
    condition     = can(regex("^(/|[a-z0-9]+:)[^'\\n]+$", var.repository))
    error_message = "The repository must be an absolute path or start with a backend prefix such as \"s3:\" or \"sftp:\"."
  }

  validation {
    condition     = !can(regex("^rest:.*@|://[^/]*:[^/]*@", var.repository))
    error_message = "Credentials in the repository URL would be stored in the state. Pass them in the environment variable of this module instead. For a REST server, use the keys RESTIC_REST_USERNAME and RESTIC_REST_PASSWORD."
  }
}

variable "password" {
  description = "The password that encrypts the repositories. It is not stored in plans or the state. Keep a copy in a safe place, because you cannot restore a backup without it."
  type        = string
  nullable    = false
  sensitive   = true
  ephemeral   = true

  validation {
    condition     = length(var.password) >= 12
    error_message = "The password must be at least 12 characters long."
  }
}

variable "environment" {
  description = "Environment variables with the storage credentials, such as AWS_SECRET_ACCESS_KEY or RESTIC_REST_PASSWORD. They are not stored in plans or the state."
  type        = map(string)
  default     = {}
  nullable    = false
  sensitive   = true
  ephemeral   = true

  validation {
    condition     = alltrue([for name in keys(var.environment) : can(regex("^[A-Za-z_]\\w*$", name))])
    error_message = "Environment variable names must contain only letters, digits and underscores, and must not start with a digit."
  }
}

variable "paths" {
  description = "The paths to back up. File systems that are mounted below these paths are skipped."
  type        = list(string)
  nullable    = false

  validation {
    condition     = length(var.paths) > 0 && alltrue([for path in var.paths : startswith(path, "/")])
    error_message = "The paths list must contain at least one path, and all paths must be absolute."
  }
}

variable "exclude" {
  description = "Patterns for files to exclude from the backup."
  type        = list(string)
  default     = []
  nullable    = false
}

variable "before" {
  description = "A Bash script that runs before each backup, for example to dump a database. If one of its commands fails, even in a pipeline, the backup fails."
  type        = string
  default     = ""
  nullable    = false
}

variable "after" {
  description = "A shell script that runs after each successful backup, for example to notify your monitoring system."
  type        = string
  default     = ""
  nullable    = false
}

variable "schedule" {
  description = "The start time of the backup, as a systemd.time(7) calendar event. Each run is delayed randomly by up to 30 minutes."
  type        = string
  default     = "01:00"
  nullable    = false
}

variable "keep" {
  description = "The number of snapshots to keep for each period. An empty map disables pruning, which is required for append-only storage."
  type        = map(number)
  default     = { last = 3, daily = 7, weekly = 5, monthly = 12 }
  nullable    = false

  validation {
    condition     = alltrue([for period, count in var.keep : contains(["last", "hourly", "daily", "weekly", "monthly", "yearly"], period) && count >= 1])
    error_message = "The keys of keep must be last, hourly, daily, weekly, monthly or yearly, and each count must be at least 1."
  }
}

variable "verify_percent" {
  description = "The percentage of the stored data that each run reads back and verifies. Set it to 0 to disable verification."
  type        = number
  default     = 2
  nullable    = false

  validation {
    condition     = var.verify_percent >= 0 && var.verify_percent <= 100
    error_message = "The value of verify_percent must be between 0 and 100."
  }
}
