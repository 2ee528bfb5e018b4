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

circuit "web" {
  hosts = var.hosts

  ssh {
    user   = var.user
    become = true
  }

  step "page" {
    file {
      path    = "/srv/hello/index.html"
      content = "<h1>Hello from ${host.name}</h1>\n"
    }
  }

  module "nginx" {
    source = "conn3x//nginx"
    sites  = { hello = { root = "/srv/hello" } }
  }
}

output "urls" {
  description = "The URL of the page on each host."
  value       = [for address in var.hosts : "http://${address}/"]
}
