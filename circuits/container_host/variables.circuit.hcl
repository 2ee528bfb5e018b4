variable "containers" {
  description = "Containers by name, with the settings of the step container."
  type = map(object({
    image       = string
    command     = optional(list(string))
    environment = optional(map(string))
    ports       = optional(list(string))     # "127.0.0.1:8080:80"
    volumes     = optional(list(string), []) # "uploads:/srv/uploads"; named ones are created
    networks    = optional(list(string))
    user        = optional(string)
    options     = optional(list(string), ["--security-opt=no-new-privileges"])

    allow_replaceable_paths = optional(bool)
  }))
  default  = {}
  nullable = false

  validation {
    condition     = alltrue([for container in var.containers : can(regex("^(localhost|[^/]+[.:][^/]+)/.+:[^/]+$", container.image))])
    error_message = "An image needs its registry and a tag or digest, such as registry.example.org/shop/web:1.4."
  }
}

variable "secrets" {
  description = "By container, variables that are in no plan, state or unit."
  type        = map(map(string))
  default     = {}
  nullable    = false
  sensitive   = true
  ephemeral   = true

  validation {
    condition     = alltrue([for name in keys(var.secrets) : contains(keys(var.containers), name)])
    error_message = "secrets has a name that is not in containers."
  }
}

variable "networks" {
  description = "Networks by name."
  type = map(object({
    subnets  = optional(list(string))
    internal = optional(bool, false)
  }))
  default  = {}
  nullable = false
}

variable "quadlets" {
  description = "Whether each container is a systemd unit, which needs Podman 4.4. Unset: everywhere but on Debian before 13 and Ubuntu before 24.04."
  type        = bool
  default     = null
}

variable "prune_schedule" {
  description = "When images that no container uses are deleted, as in systemd.time(7). Unset: never."
  type        = string
  default     = null
}
