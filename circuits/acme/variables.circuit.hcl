variable "certificates" {
  description = "The certificates to request for each host, keyed by name. Every DNS name must resolve to the host."
  type = map(object({
    dns_names = list(string)
    reload    = optional(list(string), ["nginx", "apache2", "haproxy"]) # systemd units to reload, if they are running
  }))
  nullable = false

  validation {
    condition     = alltrue([for name in keys(var.certificates) : can(regex("^\\w[\\w.-]*$", name))])
    error_message = "Certificate names must contain only letters, digits, dots, hyphens and underscores, and must not start with a dot or a hyphen."
  }

  validation {
    condition     = alltrue([for certificate in var.certificates : can(regex("^( [A-Za-z0-9-]+(\\.[A-Za-z0-9-]+)+)+$", " ${join(" ", certificate.dns_names)}"))])
    error_message = "Each certificate needs fully qualified dns_names, such as shop.example.org. The HTTP challenge cannot validate wildcards."
  }

  validation {
    condition     = alltrue([for unit in flatten(values(var.certificates)[*].reload) : can(regex("^\\w[\\w.@:-]*$", unit))])
    error_message = "Each entry in reload must be the name of a systemd unit."
  }
}

variable "server" {
  description = "The directory URL of the certificate authority. Requesting a certificate accepts its terms of service. For testing, use https://acme-staging-v02.api.letsencrypt.org/directory."
  type        = string
  default     = "https://acme-v02.api.letsencrypt.org/directory"
  nullable    = false

  validation {
    condition     = startswith(var.server, "https://")
    error_message = "The server must be an HTTPS URL."
  }
}

variable "email" {
  description = "The contact address for the certificate authority. It is only used when the host registers its account."
  type        = string
  default     = ""
  nullable    = false
}
