variable "archive" {
  description = "The path of the Conn3x release archive on the controller, such as conn3x-VERSION-linux-x64.tar.gz."
  type        = string
  nullable    = false
}

variable "worker_archive" {
  description = "The path of the archive with the worker package on the controller. It must have the same version as archive."
  type        = string
  nullable    = false
}

variable "settings" {
  description = "The HCL with the backend, encryption and fleet blocks. It is stored in the state, so pass credentials in environment."
  type        = string
  nullable    = false
}

variable "allowed_signers" {
  description = "The lines of the allowed_signers file, each with a principal and a public SSH key."
  type        = list(string)
  nullable    = false

  validation {
    condition     = length(var.allowed_signers) > 0 && alltrue([for line in var.allowed_signers : can(regex("^\\S+ (.* )?(ssh|ecdsa|sk)-\\S+ AAAA.*$", trimspace(line)))])
    error_message = "The list allowed_signers must not be empty, and each entry must be one line with a principal followed by a public key."
  }
}

variable "ssh_private_key" {
  description = "The private key with which the worker logs in to its hosts, without a passphrase. It is not stored in plans or the state."
  type        = string
  nullable    = false
  sensitive   = true
  ephemeral   = true
}

variable "known_hosts" {
  description = "The content of the worker's known_hosts file, with the keys or the certificate authority of its hosts."
  type        = string
  nullable    = false
}

variable "environment" {
  description = "Environment variables such as PG_CONN_STR, TF_ENCRYPTION, TEMPORAL_API_KEY or SOPS_AGE_KEY. They are not stored in plans or the state."
  type        = map(string)
  default     = {}
  nullable    = false
  sensitive   = true
  ephemeral   = true

  validation {
    condition     = alltrue([for name in keys(var.environment) : can(regex("^[A-Za-z_]\\w*$", name))])
    error_message = "Environment variable names must contain only letters, digits and underscores, and must not start with a digit."
  }
}

variable "zones" {
  description = "The zones whose hosts the worker serves."
  type        = list(string)
  default     = ["default"]
  nullable    = false

  validation {
    condition     = length(var.zones) > 0 && alltrue([for zone in var.zones : can(regex("^[\\w-]+$", zone))])
    error_message = "The list zones must not be empty, and each zone must contain only letters, digits, hyphens and underscores."
  }
}

variable "concurrency" {
  description = "The maximum number of shards that the worker plans or applies at the same time."
  type        = number
  default     = 1
  nullable    = false

  validation {
    condition     = var.concurrency >= 1 && floor(var.concurrency) == var.concurrency
    error_message = "The concurrency must be a positive whole number."
  }
}

variable "require_second_approver" {
  description = "Whether the worker refuses an approval from the person who started the run."
  type        = bool
  default     = false
  nullable    = false
}

variable "allow_unencrypted_state" {
  description = "Whether the worker starts without enforced state encryption. Everyone who can write to the backend can then run commands on its hosts."
  type        = bool
  default     = false
  nullable    = false
}

variable "listen" {
  description = "The address on which the worker serves /healthz and /metrics without authentication, such as host.address."
  type        = string
  default     = "127.0.0.1"
  nullable    = false

  validation {
    condition     = can(regex("^([\\w.-]+|([0-9a-fA-F]*:){2}[0-9a-fA-F:]*)$", var.listen))
    error_message = "The value of listen must be an address without a port."
  }
}

variable "port" {
  description = "The TCP port of /healthz and /metrics."
  type        = number
  default     = 9464
  nullable    = false

  validation {
    condition     = var.port >= 1024 && var.port <= 65535
    error_message = "The port must be between 1024 and 65535, because the worker does not run as root."
  }
}

variable "stop_timeout" {
  description = "The number of seconds for which a stopping worker may finish its running activities before it is killed."
  type        = number
  default     = 1800
  nullable    = false

  validation {
    condition     = var.stop_timeout >= 1
    error_message = "The stop_timeout must be at least one second."
  }
}
