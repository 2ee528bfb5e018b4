variable "hosts" {
  description = "The hosts, keyed by name. Hosts in the canary group receive each change first."
  type        = map(object({ address = string, groups = optional(list(string), []) }))
  default = {
    web1 = { address = "192.0.2.5", groups = ["east"] }
    web2 = { address = "192.0.2.6", groups = ["east"] }
    web3 = { address = "198.51.100.5", groups = ["west", "canary"] }
    web4 = { address = "198.51.100.6", groups = ["west"] }
  }
}

variable "user" {
  description = "The SSH user. This user must have passwordless sudo access."
  type        = string
  default     = "deploy"
}

variable "sites" {
  description = "The sites to serve, keyed by name."
  type        = map(object({ port = number, index = optional(string) }))
  default     = { blog = { port = 8080 } }
}

circuit "web" {
  hosts = var.hosts

  ssh {
    user   = var.user
    become = true
  }

  rollout {
    batch = 1
    first = ["canary"]
  }

  module "base" {
    source  = "./modules/base"
    contact = "ops@example.com"
    tags    = ["base"]
  }

  module "nginx" {
    source = "./modules/nginx"
    sites  = var.sites
    tags   = ["nginx"]
  }

  # This step runs after the module's handler. If it fails, the rollout stops.
  step "healthy" {
    for_each = var.sites
    wait_for {
      http      = "http://${host.address}:${each.value.port}/"
      http_from = "controller"
      timeout   = 5
      triggers  = { reload = module.nginx.reload[host.name] }
    }
    tags = ["nginx"]
  }
}
