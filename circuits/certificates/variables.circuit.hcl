variable "authority_host" {
  description = "The name of the host in the circuit that stores the CA key and signs certificates."
  type        = string
  nullable    = false
}

variable "authority_name" {
  description = "The name of the certificate authority. It is used in the CA certificate and in file paths."
  type        = string
  default     = "internal"
  nullable    = false

  validation {
    condition     = can(regex("^[a-z0-9][a-z0-9-]*$", var.authority_name))
    error_message = "The value of authority_name must contain only lower-case letters, digits and hyphens, and must not start with a hyphen."
  }
}

variable "certificates" {
  description = "The certificates to issue to each host, keyed by name."
  type = map(object({
    dns_names    = optional(list(string)) # the host's name by default
    ip_addresses = optional(list(string), [])
    usages       = optional(list(string), ["server_auth"])
    key_group    = optional(string, "root")   # group that can read the private key
    reload       = optional(list(string), []) # systemd units to reload when the certificate changes
  }))
  nullable = false

  validation {
    condition     = alltrue([for name in keys(var.certificates) : can(regex("^\\w[\\w.-]*$", name)) && name != "ca"])
    error_message = "Certificate names must contain only letters, digits, dots, hyphens and underscores, and must not start with a dot or a hyphen. The name \"ca\" is reserved for the CA certificate."
  }

  validation {
    condition     = alltrue([for certificate in var.certificates : try(length(certificate.dns_names) > 0, true)])
    error_message = "Each certificate must have at least one entry in dns_names."
  }
}

variable "valid_days" {
  description = "The lifetime of the host certificates in days. An apply renews a certificate during the last third of its lifetime."
  type        = number
  default     = 90
  nullable    = false

  validation {
    condition     = var.valid_days >= 3 && var.valid_days <= 825
    error_message = "The value of valid_days must be between 3 and 825. Apple clients reject certificates with a longer lifetime."
  }
}

variable "trust" {
  description = "Whether to add the CA to the system trust store of each host. Programs on the host then trust its certificates for any name."
  type        = bool
  default     = true
  nullable    = false
}
