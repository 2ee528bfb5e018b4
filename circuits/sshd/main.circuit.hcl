locals {
  settings = merge({
    Port                         = join("\n", var.ports)
    AllowUsers                   = join(" ", var.allow_users)
    AllowGroups                  = join(" ", var.allow_groups)
    PermitRootLogin              = var.root_login
    PasswordAuthentication       = "no"
    KbdInteractiveAuthentication = "no"
    PermitEmptyPasswords         = "no"
    HostbasedAuthentication      = "no"
    PermitUserEnvironment        = "no"
    X11Forwarding                = "no"
    AllowTcpForwarding           = var.forwarding ? "yes" : "no"
    AllowStreamLocalForwarding   = var.forwarding ? "yes" : "no"
    AllowAgentForwarding         = var.forwarding ? "yes" : "no"
    LoginGraceTime               = "30"
    ClientAliveInterval          = "60"
    LogLevel                     = "VERBOSE"

    # Remove weak algorithms from the defaults instead of using a fixed list, so that OpenSSH updates can add better
    # algorithms.
    KexAlgorithms = "-*-sha1,diffie-hellman-group14-*"
    MACs          = "-*sha1*,umac-64*"
  }, var.settings)

  effective = { for keyword, value in local.settings : keyword => value if value != null && value != "" }
}

circuit "sshd" {
  on_remove = var.on_remove

  # on_remove requires a first step without for_each.
  step "managed" {
    assert {
      condition = true
    }
  }

  # Apply the Match blocks first, because the login that Conn3x uses may depend on one of these exceptions.
  step "match" {
    for_each = var.matches
    sshd {
      name     = "match-${each.key}"
      match    = each.value.match
      settings = each.value.settings
    }
    # Revoke the exception even if it was adopted, as it is when the module is removed and added again.
    on_remove = var.on_remove == "keep" ? "delete" : null
  }

  step "hardening" {
    sshd {
      name     = "hardening"
      settings = local.effective
    }
  }
}

output "settings" {
  description = "The sshd_config keywords that the module sets, with their values."
  value       = local.effective
}
