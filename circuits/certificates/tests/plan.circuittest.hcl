variables {
  authority_host = "debian"
  certificates   = { web = { key_group = "www-data" } }
}

host "debian" {
  mock {}
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "issues_a_certificate_for_the_name_of_the_host" {
  hosts = ["debian"]
  assert {
    condition     = step.signed["web"].common_name == "debian" && step.signed["web"].valid_days == 90
    error_message = "The certificate must be valid for the host's name for 90 days."
  }
  assert {
    condition     = step.request["web"].key_group == "www-data" && step.request["web"].key_mode == "0640"
    error_message = "Only root and the key's group may read the key."
  }
  assert {
    condition     = output.files.web.key == "/etc/ssl/internal/web.key"
    error_message = "The output must have the key's path."
  }
}

run "leaves_the_trust_store_alone" {
  hosts = ["debian"]
  variables {
    trust = false
  }
  assert {
    condition     = action.trust == "skip"
    error_message = "The CA must not be trusted."
  }
}

run "rejects_invalid_values" {
  hosts = ["debian"]
  variables {
    authority_name = "My CA"
    certificates   = { ca = {} }
    valid_days     = 1000
  }
  expect_failures = [var.authority_name, var.certificates, var.valid_days]
}

run "rejects_other_systems" {
  hosts = ["rocky"]
  variables {
    authority_host = "rocky"
  }
  expect_failures = [step.supported]
}
