# An everyday baseline of ready-made circuits, in which most instances belong to steps with their own for_each.

variable "hosts" {
  type = map(string)
}

variable "private_key_file" {
  type = string
}

variable "known_hosts_file" {
  type = string
}

circuit "baseline" {
  hosts = var.hosts

  ssh {
    user             = "deploy"
    become           = true
    private_key_file = var.private_key_file
    known_hosts_file = var.known_hosts_file
  }

  module "accounts" {
    source = "conn3x//accounts"
    people = {
      for n in range(30) : "person${n}" => {
        keys   = ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKe0s17v7W+RKtv3dBqOPq7xuxZyyolfTelsiPrxwt6y person${n}"]
        groups = ["developers"]
        sudo   = n < 3 ? "passwordless" : "none"
      }
    }
  }

  module "sshd" {
    source      = "conn3x//sshd"
    allow_users = concat(["deploy"], module.accounts.names)
  }

  module "users_baseline" {
    source = "conn3x//users_baseline"
  }

  module "firewall" {
    source = "conn3x//firewall"
    allow  = { web = { ports = [80, 443], from = ["anywhere"] } }
  }

  module "nginx" {
    source = "conn3x//nginx"
    sites  = { for n in range(5) : "site${n}" => { names = ["site${n}.example.org"], root = "/var/www/html" } }
  }
}
