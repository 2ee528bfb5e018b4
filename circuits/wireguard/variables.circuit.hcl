variable "address" {
  description = "This host's address in the mesh with the network's prefix length, such as 10.8.0.1/24. It must differ between hosts."
  type        = string
  default     = null

  validation {
    condition     = var.address == null || can(cidrhost(var.address, 0))
    error_message = "The address must include a prefix length, such as 10.8.0.1/24."
  }
}

variable "addresses" {
  description = "The address of each host, keyed by host name. Use it instead of address in a .tf file, where all hosts share the arguments."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition     = alltrue([for address in var.addresses : can(cidrhost(address, 0))])
    error_message = "Each address must include a prefix length, such as 10.8.0.1/24."
  }
}

variable "endpoint" {
  description = "The IP address or DNS name at which the other hosts reach this host. Defaults to host.address."
  type        = string
  default     = null

  validation {
    condition     = var.endpoint == null || can(regex("^([\\w.-]+|[0-9a-fA-F]*(:[0-9a-fA-F]*){2,})$", var.endpoint))
    error_message = "The endpoint must be an IP address or a DNS name, without a port."
  }
}

variable "endpoints" {
  description = "The endpoint of each host, keyed by host name. An entry takes precedence over endpoint."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition     = alltrue([for endpoint in var.endpoints : can(regex("^([\\w.-]+|[0-9a-fA-F]*(:[0-9a-fA-F]*){2,})$", endpoint))])
    error_message = "Each endpoint must be an IP address or a DNS name, without a port."
  }
}

variable "port" {
  description = "The UDP port that WireGuard listens on."
  type        = number
  default     = 51820
  nullable    = false

  validation {
    condition     = var.port >= 1 && var.port <= 65535
    error_message = "The port must be between 1 and 65535."
  }
}

variable "interface" {
  description = "The name of the network interface."
  type        = string
  default     = "wg0"
  nullable    = false

  validation {
    condition     = can(regex("^\\w[\\w-]{0,14}$", var.interface))
    error_message = "The interface name must consist of at most 15 letters, digits, underscores and hyphens."
  }
}

variable "mtu" {
  description = "The MTU of the interface. It must be 80 bytes less than that of the network between the hosts."
  type        = number
  default     = 1420
  nullable    = false
}

variable "peers" {
  description = "Machines that Conn3x does not manage, such as laptops, keyed by name. Each has a public key, an address in the mesh, and optionally an endpoint as HOST:PORT."
  type        = map(object({ public_key = string, address = string, endpoint = optional(string) }))
  default     = {}
  nullable    = false

  validation {
    condition     = alltrue([for peer in var.peers : can(regex("^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$", peer.public_key))])
    error_message = "The public_key of each peer must be the 44 characters that wg pubkey prints."
  }

  validation {
    condition     = length(distinct([for peer in var.peers : peer.public_key])) == length(var.peers)
    error_message = "Each peer needs its own public_key, because WireGuard merges peers that share a key."
  }

  validation {
    condition     = alltrue([for peer in var.peers : can(cidrhost(peer.address, 0)) || can(cidrhost("${peer.address}/32", 0))])
    error_message = "The address of each peer must be a single address, such as 10.8.0.9/32. The module does not route other networks."
  }
}

variable "userspace" {
  description = "Whether to install wireguard-go, which is used if the kernel has no WireGuard."
  type        = bool
  default     = false
  nullable    = false
}

variable "replace_existing" {
  description = "Whether the first apply may remove the peers that an existing interface has. By default, the plan fails and names them."
  type        = bool
  default     = false
  nullable    = false
}
