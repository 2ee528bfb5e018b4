variable "sites" {
  description = "The sites to serve, keyed by name. Each site either serves files from root or forwards requests to proxy. A site with no names is the default site for its ports. If tls is set, the HTTP port redirects to HTTPS."
  type = map(object({
    names      = optional(list(string), [])
    port       = optional(number, 80)
    root       = optional(string)
    php        = optional(string)      # the socket of a PHP-FPM pool, which runs the scripts in root
    htaccess   = optional(bool, false) # whether .htaccess files in root take effect
    proxy      = optional(string)      # http://127.0.0.1:3000
    directives = optional(list(string), [])

    tls = optional(object({
      certificate = string # paths on the host
      key         = string
      port        = optional(number, 443)
    }))
  }))
  nullable = false

  validation {
    condition     = length(var.sites) > 0
    error_message = "The sites map must contain at least one site, because Apache does not start without a port."
  }

  validation {
    condition     = alltrue([for name in keys(var.sites) : can(regex("^\\w[\\w.-]*$", name))])
    error_message = "The keys of sites are used in log file names. They must contain only letters, digits, dots, hyphens and underscores, and must not start with a dot or a hyphen."
  }

  validation {
    condition     = alltrue([for site in var.sites : site.proxy == null ? can(regex("^/", site.root)) : site.root == null && can(regex("^https?://", site.proxy))])
    error_message = "Each site must set either root or proxy. The root must be an absolute path, and the proxy must be a URL, such as http://127.0.0.1:3000."
  }

  validation {
    condition     = alltrue([for site in var.sites : site.root != null && can(regex("^/", site.php)) if site.php != null])
    error_message = "The php attribute of a site must be the absolute path of a socket, and the site must set root."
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
    error_message = "The port of a site is also used as a tls.port. A port cannot serve both HTTP and HTTPS."
  }
}

variable "modules" {
  description = "Additional Apache modules to load, named as for a2enmod. List a module after those that it depends on. The modules that the sites need are loaded automatically."
  type        = list(string)
  default     = []
  nullable    = false
}

variable "trusted_proxies" {
  description = "The addresses or networks of the proxies in front of Apache. The client's address and scheme are taken from their X-Forwarded-For and X-Forwarded-Proto headers. By default, no proxy is trusted."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for proxy in var.trusted_proxies : can(cidrhost(proxy, 0)) || can(cidrhost("${proxy}/32", 0))])
    error_message = "Each entry in trusted_proxies must be an IP address or a network, such as 192.0.2.5 or 10.0.0.0/24."
  }
}

variable "health_urls" {
  description = "URLs that must respond without an HTTP error within 10 seconds of a reload, or the previous files are restored. The requests go to Apache on the same host, whatever the name in the URL. Redirects are followed, and certificates are not verified."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for url in var.health_urls : can(regex("^https?://[^\\s'/@]+(/[^\\s']*)?$", url))])
    error_message = "Each entry in health_urls must be a URL such as https://shop.example.org/health, without credentials, spaces or single quotes."
  }
}

variable "replace_existing" {
  description = "Whether the first apply may stop serving the virtual hosts that the host already has. By default, the plan fails and names them."
  type        = bool
  default     = false
  nullable    = false
}
