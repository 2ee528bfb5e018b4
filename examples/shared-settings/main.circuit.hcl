variable "hosts" {
  description = "The addresses of the hosts, keyed by name."
  type        = map(string)
  default     = { web1 = "192.0.2.5" }
}

variable "user" {
  description = "The SSH user. This user must have passwordless sudo access."
  type        = string
  default     = "deploy"
}

circuit "app" {
  hosts = var.hosts

  ssh {
    user   = var.user
    become = true
  }

  # The application owns this file. Conn3x manages only one key in it.
  step "database" {
    ini {
      path    = "/etc/app/app.ini"
      section = "database"
      key     = "host"
      value   = "db.example.org"
      create  = true
    }
  }

  # An autoscaler rewrites this file. Conn3x sets the initial content, and after that manages only the mode.
  step "workers" {
    file {
      path    = "/etc/app/workers"
      content = "4\n"
      mode    = "0644"
    }
    drift {
      ignore = ["content"]
    }
  }

  # The on-call engineer may change this file. Conn3x reports the change but does not revert it.
  step "log_level" {
    file {
      path    = "/etc/app/log-level"
      content = "info\n"
    }
    drift {
      mode = "warn"
    }
  }
}
