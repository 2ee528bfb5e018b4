run "sets_parameters_and_modules" {
  variables {
    sysctl          = { "net.ipv4.ip_forward" = 1 }
    modules         = { br_netfilter = {}, dummy = { numdummies = 2 } }
    blocked_modules = ["dccp"]
  }
  assert {
    condition     = step.sysctl["net.ipv4.ip_forward"].value == "1"
    error_message = "The parameter must be set."
  }
  assert {
    condition     = keys(step.module) == ["br_netfilter", "dummy"] && step.module["dummy"].options.numdummies == "2"
    error_message = "Each module must be loaded with its options."
  }
  assert {
    condition     = step.blocked["dccp"].state == "blocked"
    error_message = "The module dccp must be blocked."
  }
  assert {
    condition     = action.arguments == "skip"
    error_message = "The boot loader must not be changed without arguments."
  }
}

run "does_not_reboot_by_default" {
  variables {
    arguments = ["audit=1", "quiet"]
  }
  assert {
    condition     = action.arguments == "create" && step.arguments.want == "audit=1 quiet"
    error_message = "The arguments must be added in their order."
  }
  assert {
    condition     = action.reboot == "skip" && action.in_effect == "skip"
    error_message = "The host must not reboot unless reboot is true."
  }
}

run "reboots_for_new_arguments" {
  variables {
    arguments = ["audit=1"]
    reboot    = true
  }
  assert {
    condition     = action.reboot == "run" && step.reboot.only_if_required && action.in_effect == "run"
    error_message = "The host must reboot if that is required, and the arguments must then be checked."
  }
}

run "does_not_reboot_without_arguments" {
  variables {
    reboot = true
  }
  assert {
    condition     = action.reboot == "skip"
    error_message = "Only the arguments may cause a reboot."
  }
}

run "rejects_invalid_values" {
  variables {
    modules         = { dccp = {} }
    blocked_modules = ["dccp"]
    arguments       = ["init=$(id)"]
    on_remove       = "forget"
  }
  expect_failures = [var.blocked_modules, var.arguments, var.on_remove]
}
