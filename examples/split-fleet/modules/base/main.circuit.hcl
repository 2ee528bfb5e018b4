variable "region" {
  description = "The name of the region that the hosts are in."
  type        = string
}

circuit "base" {
  step "region" {
    file {
      path    = "/etc/region"
      content = "${host.name} in ${var.region}\n"
    }
  }
}
