# Prepares the host for logins over SSH, and creates the key pairs /root/alice and /root/bob on it.
circuit "keys" {
  step "packages" {
    package {
      names = ["openssh-server", "sudo"]
    }
  }

  step "generate" {
    command {
      run     = <<-EOT
        set -e
        ssh-keygen -A
        systemctl reset-failed ssh
        systemctl restart ssh
        install -d -m 0700 /root/.ssh
        ssh-keyscan 127.0.0.1 >/root/.ssh/known_hosts
        for name in alice bob; do ssh-keygen -q -t ed25519 -N '' -C $name -f /root/$name; done
      EOT
      creates = "/root/bob.pub"
    }
  }

  step "public" {
    for_each = toset(["alice", "bob"])
    read_file {
      path      = "/root/${each.key}.pub"
      sensitive = false
    }
  }
}

output "public" {
  description = "The public keys by name."
  value       = { for key, file in conn3x_read_file.keys__public : basename(key) => file.content }
}
