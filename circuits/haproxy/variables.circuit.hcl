variable "services" {
  description = "The services to load-balance, keyed by name."
  type = map(object({
    port           = number
    servers        = map(string)              # { web1 = "192.0.2.5:8080" }
    listen         = optional(string, "*")    # or one address, such as host.address
    mode           = optional(string, "http") # or tcp
    balance        = optional(string, "roundrobin")
    check_path     = optional(string, "/") # in tcp mode, the check only opens a connection
    check_interval = optional(string, "2s")
    timeout        = optional(string, "60s") # inactivity timeout for clients and servers
    directives     = optional(list(string), [])

    # Without key, the certificate's file includes the key, or NAME.key is next to NAME.crt.
    tls = optional(object({ certificate = string, key = optional(string) }))
  }))
  nullable = false

  validation {
    condition     = length(var.services) > 0 && alltrue([for service in var.services : contains(["http", "tcp"], service.mode)])
    error_message = "At least one service is required, and the mode of each service must be \"http\" or \"tcp\"."
  }

  validation {
    condition     = alltrue([for name, service in var.services : can([for one in concat([name], keys(service.servers)) : regex("^[\\w.:-]+$", one)])])
    error_message = "Service and server names must contain only letters, digits, dots, colons, hyphens and underscores."
  }

  validation {
    condition     = alltrue([for service in var.services : service.port >= 1 && service.port <= 65535])
    error_message = "The port of each service must be between 1 and 65535."
  }

  validation {
    condition     = length(distinct([for service in var.services : "${service.listen}:${service.port}"])) == length(var.services)
    error_message = "Two services listen on the same address and port, so connections would be split between them. Use a different port for each service."
  }

  validation {
    condition     = alltrue(flatten([for service in var.services : [for server in service.servers : can(regex("^\\S+:\\d+( .*)?$", server))]]))
    error_message = "Each server must have the form ADDRESS:PORT, optionally followed by HAProxy server options."
  }
}

variable "max_connections" {
  description = "The maximum number of concurrent client connections. By default, HAProxy derives it from the open file limit."
  type        = number
  default     = null
}

variable "health_urls" {
  description = "URLs that must respond without an HTTP error within 10 seconds of a reload, or the previous files are restored. The requests go to HAProxy on the same host, whatever the name in the URL. Redirects are followed, and certificates are not verified."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for url in var.health_urls : can(regex("^https?://[^\\s'/@]+(/[^\\s']*)?$", url))])
    error_message = "Each entry in health_urls must be a URL such as https://shop.example.org/health, without credentials, spaces or single quotes."
  }
}
