name: Bug report
description: Report a crash, an incorrect plan or an unexpected result of an apply.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Do not report vulnerabilities here. `SECURITY.md` explains how to report them privately.
        Remove passwords and keys from any text that you paste, and do not attach state files or saved plans.
  - type: textarea
    id: behaviour
    attributes:
      label: Expected and actual behaviour
    validations:
      required: true
  - type: textarea
    id: configuration
    attributes:
      label: Configuration
      description: The smallest configuration that reproduces the problem.
      render: hcl
  - type: textarea
    id: output
    attributes:
      label: Commands and output
      description: If Conn3x reports a bug, run the command again with `CONN3X_TRACE=1` and include the stack trace.
      render: text
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Versions
      description: The output of `conn3x version` and `node --version`, and the version of OpenTofu or Terraform if you use one.
    validations:
      required: true
  - type: dropdown
    id: engine
    attributes:
      label: Engine
      options: [Embedded (the default), OpenTofu, Terraform]
    validations:
      required: true
  - type: input
    id: host
    attributes:
      label: Managed host
      description: The host's Linux distribution and version, and whether you use `become`.
