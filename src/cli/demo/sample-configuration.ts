/**
 * @module Contains the sample configuration for `conn3x demo`: one host, a directory, a config file and a restart
 * handler.
 */

/** The connection settings and root directory of the demo host. */
export interface DemoHostSettings {
  readonly address: string;
  readonly port: number;
  readonly user: string;
  readonly hostKey: string;
  /** The directory that contains all files of the demo host. */
  readonly root: string;
}

/** The names of the files in the demo's working directory. */
export const files = { circuit: "web.circuit.hcl", template: "web.conf.tftpl", key: "id_demo" } as const;

/** Returns the path of the service's configuration file on the demo host. */
export const configPath = (host: DemoHostSettings): string => `${host.root}/etc/web.conf`;

export const circuitText = (host: DemoHostSettings): string => `locals {
  root = "${host.root}"
}

circuit "web" {
  hosts = {
    demo = {
      address  = "${host.address}"
      port     = ${host.port}
      host_key = "${host.hostKey}"
    }
  }

  ssh {
    user             = "${host.user}"
    private_key_file = "${files.key}"
    agent            = false
    ssh_config_file  = "none"
  }

  step "site" {
    directory {
      path = "\${local.root}/srv/site"
    }
  }

  step "config" {
    file {
      path    = "\${local.root}/etc/web.conf"
      content = templatefile("\${path.module}/${files.template}", { host = host.name, workers = 4 })
      mode    = "0644"
    }
    notify = [handler.restart]
  }

  handler "restart" {
    service {
      name   = "web"
      action = "restart"
    }
  }
}
`;

export const templateText = `# Configuration of the service "web" on \${host}
listen  = 8080
workers = \${workers}
root    = srv/site
`;
