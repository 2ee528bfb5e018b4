variable "contact" {
  description = "The contact address to show in the message of the day."
  type        = string
}

circuit "base" {
  step "motd" {
    file {
      path    = "/etc/motd"
      content = "${host.name} (${join(", ", host.groups)}) is managed by Conn3x. Ask ${var.contact}.\n"
    }
  }

  step "history" {
    file {
      path    = "/etc/profile.d/history.sh"
      content = "HISTTIMEFORMAT='%F %T '\n"
    }
  }
}
