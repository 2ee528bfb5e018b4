variable "path" {
  description = "The application's directory, which will contain releases, shared and current. Existing directories keep their owner."
  type        = string
  nullable    = false

  validation {
    condition     = can(regex("^(/[\\w.@+-]+){2,}$", var.path))
    error_message = "The path must be an absolute path below a top-level directory, such as /srv/shop, without spaces or a trailing slash."
  }
}

variable "release" {
  description = "The version to deploy, which is also the name of its directory. To roll back, set it to the previous version."
  type        = string
  nullable    = false

  validation {
    condition     = can(regex("^\\w[\\w.+~@-]{0,199}$", var.release))
    error_message = "The release must be a name such as 1.4.2, which starts with a letter or digit and contains no slashes or spaces."
  }
}

variable "owner" {
  description = "The existing user who owns the releases and new shared directories, and who runs the build and the migration."
  type        = string
  nullable    = false
}

variable "archive" {
  description = "A tar or zip archive, either at a url with a checksum or checksum_url, or in a source file on the controller. The attributes are those of the release_directory step."
  type = object({
    url                  = optional(string)
    source               = optional(string)
    checksum             = optional(string)
    checksum_url         = optional(string)
    strip                = optional(number)
    exclude              = optional(list(string))
    allow_external_links = optional(bool)
    ca_file              = optional(string)
    proxy                = optional(string)
  })
  default = null

  validation {
    condition     = (var.archive == null) != (var.git == null)
    error_message = "Set exactly one of archive and git."
  }
}

variable "authorization" {
  description = "The value of the Authorization header for the archive's URL. It is not stored in plans or the state."
  type        = string
  default     = null
  sensitive   = true
  ephemeral   = true
}

variable "proxy_login" {
  description = "The login for the archive's proxy, in the form USER:PASSWORD. Conn3x does not store this value in plans or the state."
  type        = string
  default     = null
  sensitive   = true
  ephemeral   = true
}

variable "git" {
  description = "A Git repository. The ref is a tag or a full commit hash, and defaults to the release. The other attributes are those of the release_directory step."
  type = object({
    url          = string
    ref          = optional(string)
    ssh_key_file = optional(string)
    login_user   = optional(string)
    signed_by    = optional(list(string))
  })
  default = null
}

variable "git_password" {
  description = "The password or access token for a Git repository with an HTTPS URL. Conn3x does not store this value in plans or the state."
  type        = string
  default     = null
  sensitive   = true
  ephemeral   = true
}

variable "shared_directories" {
  description = "The directories that all releases share, relative to a release. The module creates the missing ones in the shared directory."
  type        = list(string)
  default     = []
  nullable    = false
}

variable "shared_files" {
  description = "The files that all releases share, relative to a release. They must already exist in the shared directory."
  type        = list(string)
  default     = []
  nullable    = false
}

variable "build" {
  description = "The shell commands that build a new release. They run on every host in the release's directory, after the shared paths are linked."
  type        = list(string)
  default     = []
  nullable    = false
}

variable "migrate" {
  description = "A shell command that runs once for each release, on one host and in the release's directory, before any host switches to the release."
  type        = string
  default     = null
}

variable "environment" {
  description = "Environment variables for the build and the migration. They are stored in the state, so use secret_environment for secrets."
  type        = map(string)
  default     = {}
  nullable    = false
}

variable "secret_environment" {
  description = "Environment variables with secrets for the build and the migration. Conn3x does not store this value in plans or the state."
  type        = map(string)
  default     = null
  sensitive   = true
  ephemeral   = true
}

variable "timeout" {
  description = "The time limit in seconds for the download, for each build command and for the migration."
  type        = number
  default     = 3600
  nullable    = false
}

variable "service" {
  description = "The service that runs the application. The module keeps it running, and restarts it after a switch."
  type        = string
  default     = null
}

variable "service_action" {
  description = "The action that makes the service load a new release: restart or reload."
  type        = string
  default     = "restart"
  nullable    = false

  validation {
    condition     = contains(["restart", "reload"], var.service_action)
    error_message = "The value of service_action must be restart or reload."
  }
}

variable "health_check" {
  description = "The condition that a release must meet after the switch: an http URL that returns status 200, an open port, or a command that succeeds when the owner runs it. The timeout is in seconds."
  type = object({
    http    = optional(string)
    port    = optional(number)
    command = optional(string)
    timeout = optional(number, 60)
  })
  default  = { command = "true" }
  nullable = false

  validation {
    condition     = length([for check in [var.health_check.http, var.health_check.port, var.health_check.command] : 1 if check != null]) == 1
    error_message = "The health_check must set exactly one of http, port and command."
  }
}

variable "keep" {
  description = "The number of healthy releases to keep on each host, including the current one."
  type        = number
  default     = 5
  nullable    = false

  validation {
    condition     = var.keep >= 2
    error_message = "The value of keep must be at least 2, so that the previous release is available for a rollback."
  }
}
