variable "allow" {
  description = "The ports and protocols to open in addition to SSH, keyed by a name of your choice."
  type = map(object({
    ports    = optional(set(string), []) # 443, or "8000-8100"
    protocol = optional(string, "tcp")   # or udp, or ah, esp, gre or vrrp without ports
    from     = set(string)               # addresses, networks, names in sources or "anywhere"
  }))
  default  = {}
  nullable = false

  validation {
    condition     = alltrue(flatten([for rule in var.allow : [for port in rule.ports : can(regex("^\\d{1,5}(-\\d{1,5})?$", port))]]))
    error_message = "Each port must be a number or a range such as \"8000-8100\"."
  }

  validation {
    condition     = alltrue([for rule in var.allow : contains(["tcp", "udp"], rule.protocol) || (contains(["ah", "esp", "gre", "vrrp"], rule.protocol) && length(rule.ports) == 0)])
    error_message = "The protocol must be \"tcp\" or \"udp\", or else \"ah\", \"esp\", \"gre\" or \"vrrp\" without ports."
  }
}

variable "sources" {
  description = "Addresses and networks keyed by a name, which you can use in their place in the other variables. An address that is known only after apply needs a name."
  type        = map(string)
  default     = {}
  nullable    = false

  # A rule without a source would match every address.
  validation {
    condition     = alltrue([for name, source in var.sources : name != "anywhere" && source != null && source != ""])
    error_message = "Each source must have an address or a network, and must not be named \"anywhere\"."
  }
}

variable "ssh_ports" {
  description = "The ports that the SSH server listens on."
  type        = set(number)
  default     = [22]
  nullable    = false

  validation {
    condition     = length(var.ssh_ports) > 0
    error_message = "The ssh_ports list must contain at least one port."
  }
}

variable "ssh_from" {
  description = "The addresses and networks that are allowed to connect to the SSH server."
  type        = set(string)
  default     = ["anywhere"]
  nullable    = false

  validation {
    condition     = length(var.ssh_from) > 0
    error_message = "The ssh_from list must contain at least one address or network, or \"anywhere\"."
  }
}

variable "container_subnets" {
  description = "The networks that may query the host's DNS port, which Podman containers need to resolve names. Podman assigns the subnets of new networks from 10.89.0.0/16."
  type        = set(string)
  default     = []
  nullable    = false
}

variable "block" {
  description = "The addresses and networks to block on all ports. An allow rule for the same source or a narrower source takes precedence."
  type        = set(string)
  default     = []
  nullable    = false
}

variable "backend" {
  description = "The firewall to configure: nftables, ufw or firewalld. The first two are installed, and firewalld must already be running."
  type        = string
  default     = "nftables"
  nullable    = false

  validation {
    condition     = contains(["nftables", "ufw", "firewalld"], var.backend)
    error_message = "The backend must be \"nftables\", \"ufw\" or \"firewalld\"."
  }
}

variable "zone" {
  description = "The firewalld zone of the rules. It is required if all interfaces are in other zones than the default one."
  type        = string
  default     = null
}

variable "on_remove" {
  description = "With \"keep\", the rules stay in place when the module or the host is removed. With \"delete\", Conn3x deletes them, which opens all ports. Apply a change of this variable before the removal."
  type        = string
  default     = "keep"
  nullable    = false

  validation {
    condition     = contains(["keep", "delete"], var.on_remove)
    error_message = "The value must be \"keep\" or \"delete\"."
  }
}
