variable "hosts" {
  description = "The hosts, keyed by name. Each value is an address, or an object with an address and login settings."
  type        = any
}

circuit "shells" {
  hosts = var.hosts

  step "editor" {
    profile_variable {
      name  = "EDITOR"
      value = "vim"
    }
  }
}
