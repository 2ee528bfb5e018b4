variable "services" {
  description = "The services to load-balance, keyed by name."
  type = map(object({
    port           = number
    servers        = map(string)              # { web1 = "192.0.2.5:8080" }
    listen         = optional(string, "*")    # or one address, such as host.address
    mode           = optional(string, "http") # or tcp
    balance        = optional(string, "roundrobin")
    check_path     = optional(string, "/") # in tcp mode, the check only opens a connection
    check_host     = optional(string)      # the name of the site that answers the check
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
    condition     = alltrue([for service in var.services : service.mode == "http" && can(regex("^\\w[\\w.-]*$", service.check_host)) if service.check_host != null])
    error_message = "The check_host of a service must be a host name without a port, such as shop.example.org, and requires the mode \"http\"."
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

variable "trusted_proxies" {
  description = "The addresses or networks of the proxies in front of HAProxy. The client's address and scheme are taken from their X-Forwarded-For and X-Forwarded-Proto headers. By default, no proxy is trusted."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for proxy in var.trusted_proxies : can(cidrhost(proxy, 0)) || can(cidrhost("${proxy}/32", 0))])
    error_message = "Each entry in trusted_proxies must be an IP address or a network, such as 192.0.2.5 or 10.0.0.0/24."
  }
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

variable "replace_existing" {
  description = "Whether the first apply may remove the frontends that the host already has. By default, the plan fails and names them."
  type        = bool
  default     = false
  nullable    = false
}
