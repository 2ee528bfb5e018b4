variable "image" {}

host "web1" {
  container { image = var.image }
}

run "refuses_root" {
  setup "server" {
    package { name = "openssh-server" }
  }

  # The same key works for root and alice until the module is applied.
  setup "logins" {
    command {
      run = <<-EOT
        set -e
        ssh-keygen -A
        systemctl reset-failed ssh
        systemctl restart ssh
        useradd --create-home --password '*' alice
        install -d -m 0700 /root/.ssh
        ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519
        install -D -m 0644 /root/.ssh/id_ed25519.pub /root/.ssh/authorized_keys
        install -D -m 0644 /root/.ssh/id_ed25519.pub /home/alice/.ssh/authorized_keys
        ssh -n -o StrictHostKeyChecking=accept-new root@127.0.0.1 true
      EOT
    }
  }

  read "logins" {
    query {
      run           = "ssh -n alice@127.0.0.1 whoami; ssh -n root@127.0.0.1 whoami"
      any_exit_code = true
    }
  }

  read "macs" {
    query { run = "sshd -T | grep -i ^macs" }
  }

  assert { condition = read.logins.stdout == "alice\n" }
  assert { condition = strcontains(read.logins.stderr, "root@127.0.0.1: Permission denied (publickey)") }
  assert { condition = !strcontains(read.macs.stdout, "sha1") }
}

run "repairs_drift" {
  setup "remove_settings" {
    command { run = "rm /etc/ssh/sshd_config.d/00-hardening.conf; systemctl reset-failed ssh; systemctl restart ssh" }
  }

  read "root" {
    query {
      run           = "ssh -n root@127.0.0.1 true"
      any_exit_code = true
    }
  }

  assert { condition = strcontains(read.root.stderr, "Permission denied (publickey)") }
}

run "makes_an_exception_for_one_user" {
  variables {
    matches = { jump = { match = "User alice", settings = { AllowTcpForwarding = true } } }
  }

  read "forwarding" {
    query { run = "for user in alice bob; do sshd -T -C user=$user | grep -i allowtcp; done" }
  }

  assert { condition = lower(read.forwarding.stdout) == "allowtcpforwarding yes\nallowtcpforwarding no\n" }
}
