variable "address" {
  description = "The floating address, which one host of the circuit holds at a time. It must be in the network of the hosts, and must not be in use."
  type        = string
  nullable    = false

  validation {
    condition     = can(cidrhost("${var.address}/32", 0))
    error_message = "The address must be an IP address without a prefix length, such as 192.0.2.10."
  }
}

variable "services" {
  description = "The systemd units that must be active on the host that holds the address, such as [\"haproxy\"]."
  type        = set(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for name in var.services : can(regex("^\\w[\\w:.@-]*$", name))])
    error_message = "Each entry in services must be the name of a systemd unit, such as \"haproxy\"."
  }
}

variable "interface" {
  description = "The interface for the floating address. By default, it is the one whose network contains the address."
  type        = string
  default     = null

  validation {
    condition     = can(regex("^[\\w.@-]{1,15}$", coalesce(var.interface, "default")))
    error_message = "The interface must be the name of a network interface, such as eth0."
  }
}

variable "router_id" {
  description = "The VRRP router ID, which no other group of hosts or routers in the network may use. By default, it is derived from the end of the address."
  type        = number
  default     = null

  validation {
    condition     = contains(range(1, 256), coalesce(var.router_id, 1))
    error_message = "The router_id must be a whole number between 1 and 255."
  }
}

variable "replace_existing" {
  description = "Whether the first apply may remove the floating addresses and virtual servers that the host already has. By default, the plan fails and names them."
  type        = bool
  default     = false
  nullable    = false
}
