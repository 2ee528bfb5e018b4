variable "sites" {
  description = "The sites to serve, keyed by name. Each site either serves files from root or forwards requests to proxy. A site with no names is the default server for its ports. If tls is set, the HTTP port redirects to HTTPS."
  type = map(object({
    names         = optional(list(string), [])
    port          = optional(number, 80)
    root          = optional(string)
    proxy         = optional(string) # http://127.0.0.1:3000
    php           = optional(string) # the socket of a PHP-FPM pool, which runs the scripts in root
    max_body_size = optional(string) # 1m, or PHP's own limit of 8m with php
    headers       = optional(map(string), {})
    locations     = optional(map(string), {}) # directives for each location: { "= /health" = "return 204;" }
    directives    = optional(list(string), [])

    # nginx uses the first regular expression that matches, and a map has no order.
    ordered_locations = optional(list(object({ match = string, directives = string })), [])

    tls = optional(object({
      certificate  = string # paths on the host
      key          = string
      port         = optional(number, 443)
      hsts_seconds = optional(number, 0)
    }))
  }))
  nullable = false

  validation {
    condition     = alltrue([for name in keys(var.sites) : can(regex("^\\w[\\w.-]*$", name))])
    error_message = "The keys of sites are used in log file names. They must contain only letters, digits, dots, hyphens and underscores, and must not start with a dot or a hyphen."
  }

  validation {
    condition     = alltrue([for site in var.sites : (site.proxy != null) != (site.root != null || contains(keys(site.locations), "/"))])
    error_message = "Each site must set either proxy, or at least one of root and a \"/\" entry in locations."
  }

  validation {
    condition     = alltrue([for site in var.sites : can(regex("^[/$]", coalesce(site.root, "/")))])
    error_message = "The root of a site must be an absolute path, because nginx resolves relative paths against its own directory."
  }

  validation {
    condition     = alltrue([for site in var.sites : site.root != null && can(regex("^/", site.php)) if site.php != null])
    error_message = "The php attribute of a site must be the absolute path of a socket, and the site must set root."
  }

  validation {
    condition = !anytrue([
      for site in var.sites : can(regex("(?m)(^|[;{}])\\s*location\\s", join("\n", site.directives, values(site.locations), site.ordered_locations[*].directives))) if site.php != null
    ])
    error_message = "A location block in the directives of a site with php would serve the source of its scripts. Move it to locations."
  }

  validation {
    condition = !anytrue([
      for text in flatten([for site in var.sites : [values(site.locations), site.ordered_locations[*].directives] if site.php != null]) :
      can(regex("\\bbreak\\s*;|\\blimit_except\\s|\\btry_files[^;]*\\.php\\s+[^;\\s]|_pass\\s", text))
      if !can(regex("_pass\\s", replace(text, "/\\{[^{}]*\\}/", "")))
    ])
    error_message = "In a site with php, a location would serve the source of its scripts if it has break, limit_except, a conditional proxy_pass, or a script before the last argument of try_files. Use rewrite with last, or if with return, instead."
  }

  validation {
    condition = !anytrue([
      for text in flatten([for site in var.sites : [join("\n", site.directives), values(site.locations), site.ordered_locations[*].directives]]) :
      can(regex("\\s\\{[^{}]*\\s\\{[^{}]*\\}[^{}]*\\b(add_header|proxy_set_header)\\s", text))
    ])
    error_message = "In a nested block, add_header and proxy_set_header must precede the inner blocks. Otherwise, the module's own headers would be lost."
  }

  validation {
    condition     = alltrue([for site in var.sites : can(regex("^(https?://|\\$)", coalesce(site.proxy, "http://")))])
    error_message = "The proxy of a site must be a URL, such as http://127.0.0.1:3000."
  }

  validation {
    condition     = alltrue([for site in var.sites : site.port != try(site.tls.port, 0) && alltrue([for port in [site.port, try(site.tls.port, 1)] : port >= 1 && port <= 65535])])
    error_message = "The port and tls.port of a site must be different numbers between 1 and 65535."
  }

  validation {
    condition = alltrue([
      for sites in {
        for use in flatten([
          for key, site in var.sites : [
            for name in coalescelist(site.names, [""]) : [for port in [site.port, try(site.tls.port, site.port)] : { address = "${lower(name)}:${port}", site = key }]
          ]
        ]) : use.address => use.site...
      } : length(distinct(sites)) == 1
    ])
    error_message = "Two sites on the same port have the same server name, or both have no names. Only one of them would receive requests. Use different names or ports."
  }

  validation {
    condition     = length(setintersection([for site in var.sites : site.port], [for site in var.sites : try(site.tls.port, 0)])) == 0
    error_message = "The port of one site is the tls.port of another site. A port cannot serve both HTTP and HTTPS."
  }
}

variable "package" {
  description = "The name of the nginx package to install."
  type        = string
  default     = "nginx-light"
  nullable    = false
}

variable "worker_connections" {
  description = "The maximum number of connections per worker process. Each proxied request uses two connections."
  type        = number
  default     = 4096
  nullable    = false

  validation {
    condition     = var.worker_connections >= 64
    error_message = "The value of worker_connections must be at least 64."
  }
}

variable "ipv6" {
  description = "Whether nginx listens on IPv6 in addition to IPv4."
  type        = bool
  default     = true
  nullable    = false
}

variable "reject_handshakes" {
  description = "Whether nginx rejects the TLS handshake for a name that no site has, which requires nginx 1.19.4 or later. By default, this is enabled except on Debian 11 and Ubuntu before 24.04."
  type        = bool
  default     = null
}

variable "http_directives" {
  description = "Additional directives for the http block, such as upstreams and rate limits."
  type        = list(string)
  default     = []
  nullable    = false
}

variable "trusted_proxies" {
  description = "The addresses or networks of the proxies in front of nginx. The client's address and scheme are taken from their X-Forwarded-For and X-Forwarded-Proto headers. By default, no proxy is trusted."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for proxy in var.trusted_proxies : can(cidrhost(proxy, 0)) || can(cidrhost("${proxy}/32", 0))])
    error_message = "Each entry in trusted_proxies must be an IP address or a network, such as 192.0.2.5 or 10.0.0.0/24."
  }
}

variable "health_urls" {
  description = "URLs that must respond without an HTTP error within 10 seconds of a reload, or the previous files are restored. The requests go to nginx on the same host, whatever the name in the URL. Redirects are followed, and certificates are not verified."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for url in var.health_urls : can(regex("^https?://[^\\s'/@]+(/[^\\s']*)?$", url))])
    error_message = "Each entry in health_urls must be a URL such as https://shop.example.org/health, without credentials, spaces or single quotes."
  }
}

variable "replace_existing" {
  description = "Whether the first apply may stop serving the sites that the host already has. By default, the plan fails and names them."
  type        = bool
  default     = false
  nullable    = false
}
