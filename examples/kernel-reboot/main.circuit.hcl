variable "hosts" {
  description = "The addresses of the hosts, keyed by name. The hosts must boot with GRUB."
  type        = map(string)
  default     = { db1 = "198.51.100.5", db2 = "198.51.100.6" }
}

variable "user" {
  description = "The SSH user. This user must have passwordless sudo access."
  type        = string
  default     = "deploy"
}

variable "arguments" {
  description = "The arguments to add to the kernel command line."
  type        = list(string)
  default     = ["transparent_hugepage=never"]
}

circuit "database" {
  hosts = var.hosts

  ssh {
    user   = var.user
    become = true
  }

  rollout {
    batch = 1
  }

  module "kernel" {
    source    = "conn3x//kernel"
    arguments = var.arguments
    reboot    = true
  }

  # Replace this with your own health check. The next host only reboots after the check passes.
  step "healthy" {
    wait_for {
      command  = "systemctl is-active multi-user.target"
      triggers = { boot = module.kernel.boot_ids[host.name] }
    }
  }
}
