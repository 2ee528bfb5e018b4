run "rejects_an_unknown_host" {
  variables {
    primary = "nowhere"
  }
  expect_failures = [step.member]
}
