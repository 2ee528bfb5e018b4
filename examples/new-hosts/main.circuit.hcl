variable "user" {
  description = "The SSH user. This user must have passwordless sudo access."
  type        = string
  default     = "deploy"
}

circuit "web" {
  # Host names must be known during planning. Addresses can be unknown until the apply.
  # When a machine is replaced, its new host_id makes the plan configure it again.
  hosts = { for name, machine in terraform_data.machine : name => { address = machine.output, host_id = machine.id } }

  # A new machine has an unknown host key. Conn3x waits until it accepts SSH.
  ssh {
    user              = var.user
    become            = true
    host_key_checking = "accept-new"
  }

  step "booted" {
    wait_for {
      command = "! command -v cloud-init || test -e /var/lib/cloud/instance/boot-finished"
    }
  }

  step "peers" {
    file {
      path    = "/etc/peers"
      content = join("", [for name, machine in terraform_data.machine : "${name} ${machine.output}\n" if name != host.name])
    }
  }
}
