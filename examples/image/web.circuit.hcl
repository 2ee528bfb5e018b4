variable "hosts" {
  description = "The hosts, keyed by name. A build passes one host with image = true."
  type        = any
}

circuit "web" {
  hosts = var.hosts

  step "page" {
    file {
      path    = "/srv/hello/index.html"
      content = "<h1>Hello from an image</h1>\n"
    }
  }

  module "nginx" {
    source = "conn3x//nginx"
    sites  = { hello = { root = "/srv/hello" } }
  }
}
