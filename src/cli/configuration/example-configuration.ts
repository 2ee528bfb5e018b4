/**
 * @module Contains the configuration that `conn3x init -example` creates. It must be valid and canonically formatted.
 */
export const exampleText = `# A circuit defines a set of hosts, how to log in to them, and the steps to apply.
circuit "web" {
  hosts = {
    web1 = "192.0.2.10"
    # web2 = { address = "192.0.2.11", port = 2222, vars = { role = "canary" } }
  }

  ssh {
    user   = "deploy"
    become = true # requires passwordless sudo
  }

  # Steps run in this order, on all hosts in parallel.
  step "site" {
    directory {
      path = "/srv/site"
    }
  }

  step "page" {
    file {
      path    = "/srv/site/index.html"
      content = "<h1>\${host.name}</h1>\\n"
      mode    = "0644"
    }
    notify = [handler.reload]
  }

  # This handler runs only on hosts where a step that notifies it made a change.
  handler "reload" {
    service {
      name   = "nginx"
      action = "reload"
    }
  }
}
`;
