# The benchmark's stack as ready-made circuits. playbook/site.yml is the equivalent for Ansible.

variable "hosts" {
  type = map(string)
}

variable "private_key_file" {
  type = string
}

variable "known_hosts_file" {
  type = string
}

variable "database_password" {
  type      = string
  sensitive = true
  ephemeral = true
}

variable "redis_password" {
  type      = string
  sensitive = true
  ephemeral = true
}

circuit "stack" {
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
      alice = {
        keys   = ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKe0s17v7W+RKtv3dBqOPq7xuxZyyolfTelsiPrxwt6y alice"]
        groups = ["adm"]
        sudo   = "passwordless"
      }
      bob = {
        keys   = ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIILIex2Z/JxmCnpBrpLE7/ICzfJEuzKTH2mDFYXVHfQm bob"]
        groups = ["developers"]
      }
    }
  }

  module "firewall" {
    source = "conn3x//firewall"
    allow = {
      web     = { ports = [80, 443], from = ["anywhere"] }
      metrics = { ports = [9100], from = ["192.0.2.0/24"] }
    }
  }

  module "postgresql" {
    source        = "conn3x//postgresql"
    major_version = 15
    listen        = ["*"]
    settings      = { max_connections = 50, work_mem = "8MB" }
    access        = [{ database = "shop", role = "shop", from = "192.0.2.0/24" }]
    roles         = { shop = {} }
    passwords     = { shop = var.database_password }
    databases     = { shop = { owner = "shop", extensions = ["pg_trgm"] } }
  }

  module "redis" {
    source     = "conn3x//redis"
    password   = var.redis_password
    max_memory = "64mb"
  }

  module "nginx" {
    source = "conn3x//nginx"
    sites  = { shop = { root = "/var/www/html", locations = { "= /health" = "return 200 ok;" } } }
  }

  module "node_exporter" {
    source = "conn3x//node_exporter"
    labels = { team = "shop" }
  }
}
