/** @module Contains the module that `conn3x init -module` creates. Its files must be canonically formatted. */

const variables = `variable "max_megabytes" {
  description = "The disk space that the journal may use."
  type        = number
  default     = 500

  validation {
    condition     = var.max_megabytes >= 16
    error_message = "The journal needs at least 16 megabytes."
  }
}
`;

const formatCircuit = (
  name: string,
): string => `# A module is a circuit without hosts. This example limits the size of the systemd journal.
circuit "${name}" {
  step "directory" {
    directory {
      path = "/etc/systemd/journald.conf.d"
    }
  }

  step "config" {
    file {
      path    = local.config_path
      content = "[Journal]\\nSystemMaxUse=\${var.max_megabytes}M\\n"
      mode    = "0644"
    }
    notify = [handler.restart]
  }

  handler "restart" {
    service {
      name   = "systemd-journald"
      action = "restart"
    }
  }
}

locals {
  config_path = "/etc/systemd/journald.conf.d/${name}.conf"
}

output "config_path" {
  description = "The path of the configuration file."
  value       = local.config_path
}
`;

const mockTest = `# Without a host block, each run is a plan for a mock Debian host.
run "writes_the_limit" {
  variables {
    max_megabytes = 100
  }

  assert {
    condition     = strcontains(step.config.content, "SystemMaxUse=100M")
    error_message = "The configuration must contain the limit."
  }

  assert {
    condition     = contains(handlers, "restart")
    error_message = "A new configuration must restart the journal."
  }
}

run "rejects_a_small_limit" {
  variables {
    max_megabytes = 1
  }

  expect_failures = [var.max_megabytes]
}
`;

const fence = "```";

const formatReadme = (name: string): string => `# ${name}

This Conn3x module limits the size of the systemd journal. Replace its steps with your own.

## Usage

Add a \`module\` block with the path of this directory to a circuit:

${fence}hcl
module "${name}" {
  source        = "./modules/${name}"
  max_megabytes = 200
}
${fence}

| Name | Type | Description |
|---|---|---|
| \`max_megabytes\` | Variable | The disk space that the journal may use. The default is 500. |
| \`config_path\` | Output | The path of the configuration file. |

## Tests

Run \`conn3x test\` in this directory. The tests in \`tests/plan.circuittest.hcl\` need no host.

To apply the module in a container, install Podman, choose an image that has systemd, and create \`tests/apply.circuittest.hcl\`:

${fence}hcl
host "test" {
  container {
    image = "localhost/debian-systemd"
  }
}

run "applies" {
  read "config" {
    stat {
      path = "/etc/systemd/journald.conf.d/${name}.conf"
    }
  }

  assert {
    condition     = read.config.exists
    error_message = "The configuration file must exist."
  }
}
${fence}
`;

/** Returns the content of each file by its relative path. The module is named after its directory. */
export function createExampleModule(directoryName: string): Readonly<Record<string, string>> {
  const name = directoryName.replace(/[^A-Za-z0-9]+/g, "_").replace(/^[\d_]+|_$/g, "") || "example";
  return {
    "main.circuit.hcl": formatCircuit(name),
    "variables.circuit.hcl": variables,
    "tests/plan.circuittest.hcl": mockTest,
    "README.md": formatReadme(name),
  };
}
