variable "address" {
  description = "The address of a running Debian machine."
  type        = string
}

variable "private_key_file" {
  description = "The SSH key of the user deploy, who must have passwordless sudo access."
  type        = string
}

# The null builder uses an existing machine and saves no image. Replace it with the builder for your platform.
source "null" "debian" {
  ssh_host             = var.address
  ssh_username         = "deploy"
  ssh_private_key_file = var.private_key_file
}

build {
  sources = ["source.null.debian"]

  provisioner "shell-local" {
    # The state is temporary. A builder creates a new machine each time, so its host key cannot be known in advance.
    inline = [<<-EOT
      work=$(mktemp -d)
      trap 'rm -rf "$work"' EXIT
      conn3x -chdir='${path.root}' apply -auto-approve -state="$work/build.tfstate" -var "hosts={
        image = {
          address           = \"${build.Host}\"
          port              = ${build.Port}
          user              = \"${build.User}\"
          private_key_file  = \"${abspath(var.private_key_file)}\"
          known_hosts_file  = \"$work/known_hosts\"
          host_key_checking = \"accept-new\"
          become            = true
          image             = true
        }
      }"
    EOT
    ]
  }
}
