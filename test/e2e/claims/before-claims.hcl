step "directory" {
  directory {
    path = "/srv/upgrade"
  }
}

step "file" {
  file {
    path    = "/srv/upgrade/file"
    content = "text\n"
  }
}

step "link" {
  link {
    path   = "/srv/upgrade/link"
    target = "file"
  }
}

step "ini" {
  ini {
    path    = "/srv/upgrade/app.ini"
    section = "main"
    key     = "k"
    value   = "1"
    create  = true
  }
}

step "group" {
  group {
    name    = "upgrade"
    gid     = 2100
    members = ["plain"]
  }
}

step "key" {
  authorized_key {
    user = "plain"
    key  = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB one"
  }
}

step "sysctl" {
  sysctl {
    name  = "net.ipv4.ip_forward"
    value = "1"
    live  = false
  }
}

step "mount" {
  mount {
    path   = "/mnt"
    source = "tmpfs"
    type   = "tmpfs"
  }
}

step "service" {
  service {
    name    = "cron"
    running = true
  }
}

# The second file overrides the first. This version rejects new steps that do so, but these two are already applied.
step "limits" {
  for_each = { a = "100", b = "200" }
  limits {
    name   = each.key
    domain = "plain"
    soft   = { nproc = each.value }
  }
}
