variable "path" {
  description = "The path of the drop-in file."
  type        = string
  nullable    = false

  validation {
    condition     = startswith(var.path, "/")
    error_message = "The path of the drop-in file must be absolute."
  }
}

variable "revision" {
  description = "The revision of the step that writes the file. A new value repeats the check during the apply."
  type        = string
  nullable    = false
}

variable "settings" {
  description = "The values that the file declares, keyed by name. A name can start with a section, as in sshd/maxretry."
  type        = map(string)
  nullable    = false
}

variable "in_use" {
  description = "A shell script that asks the program for its settings, and prints a line NAME=VALUE for each. The last line for a name counts."
  type        = string
  nullable    = false
}

variable "files" {
  description = "A shell script that prints the paths of the program's configuration files, including the drop-in. A file takes precedence over those before it."
  type        = string
  nullable    = false
}

variable "user" {
  description = "The user that runs both scripts and reads the files. Set it if that user can change the files."
  type        = string
  default     = "root"
  nullable    = false
}
