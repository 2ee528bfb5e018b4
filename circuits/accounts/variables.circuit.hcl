variable "people" {
  description = "The user accounts, keyed by login name. SSH keys and group memberships that are not listed are removed."
  type = map(object({
    keys      = list(string) # public keys in authorized_keys format
    full_name = optional(string)
    uid       = optional(number)
    shell     = optional(string, "/bin/bash")
    groups    = optional(list(string), [])      # missing groups are created
    sudo      = optional(string, "none")        # none, password or passwordless
    expires   = optional(string, "never")       # a date in the past suspends the account
    on        = optional(list(string), ["all"]) # hosts or host groups to create the account on
  }))
  nullable = false

  validation {
    condition     = alltrue([for name in keys(var.people) : can(regex("^[a-z_][a-z0-9_.-]{0,31}$", name)) && name != "root"])
    error_message = "Each login name must be at most 32 characters long, start with a lower-case letter or an underscore, and contain only lower-case letters, digits, dots, hyphens and underscores. The name root is not allowed."
  }

  validation {
    condition     = alltrue([for person in var.people : length(person.keys) > 0])
    error_message = "Each account must have at least one SSH key. To suspend an account, set expires to a date in the past."
  }

  validation {
    condition     = alltrue([for person in var.people : contains(["none", "password", "passwordless"], person.sudo)])
    error_message = "The sudo attribute must be \"none\", \"password\" or \"passwordless\"."
  }
}

variable "password_hashes" {
  description = "Password hashes in the format of openssl passwd -6, keyed by login name. They are not stored in plans or the state."
  type        = map(string)
  default     = {}
  nullable    = false
  sensitive   = true
  ephemeral   = true

  validation {
    condition     = alltrue([for name in keys(var.password_hashes) : contains(keys(var.people), name)])
    error_message = "Each key of password_hashes must be a login name that is defined in people."
  }
}

variable "absent" {
  description = "The accounts to delete, including accounts that Conn3x did not create. Their home directories are kept."
  type        = set(string)
  default     = []
  nullable    = false

  validation {
    condition     = length(setintersection(var.absent, concat(["root"], keys(var.people)))) == 0
    error_message = "The absent list must not contain root or a name that is defined in people."
  }
}
