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

  # ListenAddress has one value per line: ADDRESS, IPv4:PORT or [ADDRESS]:PORT.
  listen    = flatten([for keyword, value in var.settings : regexall("\\S+", value == null ? "" : value) if lower(keyword) == "listenaddress"])
  addresses = [for address in [for value in local.listen : replace(value, "/^\\[(.*)\\].*|^([^:]*):\\d+$/", "$1$2")] : address if can(cidrhost("${address}/32", 0)) && !can(regex("^(127\\.|0\\.0\\.0\\.0$|::1?$)", address))]

  # These match the same names as the patterns above.
  weak_algorithms = { KexAlgorithms = "-sha1$|^diffie-hellman-group14-", MACs = "sha1|^umac-64" }
  timeouts        = ["LoginGraceTime", "ClientAliveInterval"]

  # Only these keywords depend on the host, so the plan for a new machine shows all others.
  adaptable = setsubtract(concat(keys(local.weak_algorithms), local.timeouts), keys(var.settings))
}

circuit "sshd" {
  on_remove = var.on_remove

  locals {
    policy = { for line in regexall("(?m)^(\\w+) (\\S+)$", step.policy.stdout) : lower(line[0]) => line[1] }

    # The module's file is read first, so it must repeat a stricter value of the host instead of widening it.
    stricter = merge(
      { for keyword, weak in local.weak_algorithms : keyword => coalesce(
        join(",", [for name in split(",", local.policy[lower(keyword)]) : name if !can(regex(weak, name))]),
        local.policy[lower(keyword)],
      ) if contains(keys(local.policy), lower(keyword)) },
      { for keyword in local.timeouts : keyword => local.policy[lower(keyword)]
      if try(local.policy[lower(keyword)] > 0 && local.policy[lower(keyword)] < local.settings[keyword], false) },
    )
  }

  # on_remove requires a first step without for_each.
  step "managed" {
    assert {
      condition = true
    }
  }

  # This prints the values that differ from OpenSSH's defaults without the module's file. The case of the keywords
  # depends on the version of OpenSSH.
  step "policy" {
    query {
      run           = <<-EOT
        PATH=$PATH:/usr/sbin
        defaults=$(sshd -T -f /dev/null 2>/dev/null) || exit 0
        {
          for file in /etc/ssh/sshd_config.d/*.conf; do
            [ "$${file##*/}" = 00-hardening.conf ] || echo "Include \"$file\""
          done
          grep -Evi '^\s*Include\s.*sshd_config\.d/\*' /etc/ssh/sshd_config
        } | sshd -T -f /dev/stdin 2>/dev/null | grep -vxF "$defaults" |
          grep -Ei '^(kexalgorithms|macs|logingracetime|clientaliveinterval) ' || true
      EOT
      known_in_plan = true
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
      settings = merge(local.effective, { for keyword in local.adaptable : keyword => lookup(local.stricter, keyword, local.effective[keyword]) })
    }
  }

  # sshd fails, or omits the address, if it starts before the address of a tunnel or a bridge exists.
  step "wait_at_boot" {
    when = length(local.addresses) > 0 && host.facts.init_system == "systemd"
    systemd_unit {
      name    = host.facts.os.family == "debian" ? "ssh.service" : "sshd.service"
      drop_in = "addresses"
      content = <<-EOT
        [Service]
        ${join("\n", formatlist("ExecStartPre=-timeout 60 sh -c 'until ip -o address show to %s -tentative | grep -q .; do sleep 1; done'", local.addresses))}
      EOT
    }
  }
}

output "settings" {
  description = "The sshd_config keywords that the module sets, with their values. A host's stricter values are not included."
  value       = local.effective
}
