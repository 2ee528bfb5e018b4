variable "user" {
  description = "The SSH user. This user must have passwordless sudo access."
  type        = string
  default     = "deploy"
}

data "conn3x_inventory" "aws" {
  command = ["ansible-inventory", "-i", "aws_ec2.yml", "--list"]
}

circuit "web" {
  hosts = { for name, host in data.conn3x_inventory.aws.hosts : name => host if contains(host.groups, "role_web") }

  # A stopped instance is missing from the inventory, but must keep its files.
  on_host_removed = "forget"

  ssh {
    user   = var.user
    become = true
  }

  step "motd" {
    file {
      path    = "/etc/motd"
      content = "${host.name} is a ${host.vars.instance_type} in ${host.vars.placement.region}.\n"
    }
  }
}
