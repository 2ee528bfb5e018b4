variable "logs" {
  description = "The sets of log files to rotate, keyed by the name of their file in /etc/logrotate.d."
  type = map(object({
    paths      = list(string)               # absolute paths, which can contain wildcards
    frequency  = optional(string, "weekly") # daily, weekly, monthly or yearly
    count      = optional(number, 4)        # the number of rotated files to keep
    compress   = optional(bool, true)       # the newest rotated file stays uncompressed
    owner      = optional(string)           # the user who owns the directory and rotates its files
    group      = optional(string)           # defaults to the group with the owner's name
    postrotate = optional(string)           # a shell script that root runs once after the set is rotated
    directives = optional(list(string), []) # additional lines from logrotate.conf(5)
  }))
  nullable = false

  # logrotate ignores files with extensions such as .disabled and .dpkg-old.
  validation {
    condition     = alltrue([for name in keys(var.logs) : can(regex("^\\w[\\w-]*$", name))])
    error_message = "The name of each log set must contain only letters, digits, hyphens and underscores."
  }

  validation {
    condition = alltrue([
      for log in var.logs : length(log.paths) > 0 && alltrue([for path in log.paths : can(regex("^/[^\"\\n]+$", path))])
    ])
    error_message = "Each log set must have at least one path. Each path must be absolute and must not contain double quotes."
  }

  validation {
    condition     = alltrue([for log in var.logs : contains(["daily", "weekly", "monthly", "yearly"], log.frequency)])
    error_message = "The frequency must be \"daily\", \"weekly\", \"monthly\" or \"yearly\". logrotate runs once a day."
  }

  validation {
    condition     = alltrue([for log in var.logs : log.count >= 0 && floor(log.count) == log.count])
    error_message = "The count must be a whole number that is not negative."
  }

  validation {
    condition     = alltrue([for log in var.logs : log.group == null || log.owner != null])
    error_message = "A log set that has a group must also have an owner."
  }
}
