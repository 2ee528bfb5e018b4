variable "hosts" {
  description = "The addresses of the Debian hosts, keyed by name."
  type        = map(string)
  default     = { web1 = "192.0.2.5" }
}

variable "user" {
  description = "The SSH user. This user must have passwordless sudo access."
  type        = string
  default     = "deploy"
}
