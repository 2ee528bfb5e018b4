/** @module The circuit for the interruption tests, and helpers that inspect its results without using Conn3x. */
import type { LabHost, TestHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";

const notes = ["one", "two", "three", "four"];

/** The directory that exists only while the circuit is applied. */
export const managedPaths = "/srv/interrupted";

/** A lab host, or a relay in front of one. */
type Target = Pick<TestHost, "name" | "address" | "port" | "hostKey" | "connectTimeout">;

/** Renders the `hosts` argument and the `ssh` block that connect a circuit to lab hosts. */
export function renderHostBlocks(lab: Pick<Lab, "keyFile">, hosts: readonly Target[]): string {
  const entries = hosts.map(({ name, address, port, hostKey, connectTimeout }) => {
    const location = `address = "${address}"${port === 22 ? "" : `, port = ${port}`}`;
    const timeout = connectTimeout === undefined ? "" : `, connect_timeout = ${connectTimeout}`;
    return `    ${name} = { ${location}${timeout}, host_key = "${hostKey}" }\n`;
  });
  return `  hosts = {
${entries.join("")}  }
  ssh {
    user             = "deploy"
    private_key_file = "${lab.keyFile}"
    agent            = false
    become           = true
  }
`;
}

/**
 * Renders a circuit with a directory, a service's configuration file between four other files, and a restart handler.
 */
export function interruptedCircuit(lab: Lab, hosts: readonly LabHost[], text: string): string {
  const note = (name: string) => `  step "${name}" {
    file {
      path    = "/srv/interrupted/${name}"
      content = "${text} on \${host.name}\\n"
    }
  }
`;
  return `circuit "web" {
${renderHostBlocks(lab, hosts)}
  step "place" {
    directory {
      path = "/srv/interrupted"
    }
  }
${notes.slice(0, 2).map(note).join("")}
  step "config" {
    file {
      path    = "/etc/lab-web/config"
      content = "${text}\\n"
    }
    notify = [handler.restart]
  }
${notes.slice(2).map(note).join("")}
  handler "restart" {
    service {
      name   = "lab-web"
      action = "restart"
    }
  }
}
`;
}

export interface HostSnapshot {
  readonly config: string;
  /** The configuration that the service read when it last started. */
  readonly served: string;
  readonly notes: readonly string[];
  /** The systemd invocation ID, which changes each time the service starts. */
  readonly invocation: string;
}

export async function snapshotHost(host: LabHost): Promise<HostSnapshot> {
  const cat = (path: string) => host.must(`cat ${path} 2>/dev/null || true`);
  const [config, served, invocation, ...found] = await Promise.all([
    cat("/etc/lab-web/config"),
    cat("/run/lab-web/served"),
    host.must("systemctl show -p InvocationID --value lab-web"),
    ...notes.map((name) => cat(`/srv/interrupted/${name}`)),
  ]);
  return { config, served, notes: found, invocation: invocation.trim() };
}

/** Lists the temporary files that Conn3x has left on the host. Change records stay until their steps are removed, and copies until they expire. */
export const findLeftoverFiles = (host: LabHost): Promise<string> =>
  host.must(
    "find / /tmp /run /dev/shm -xdev -name '*conn3x*' -newer /etc/hostname -not -path '/proc/*' -not -path '/srv/lab-apt/*' -not -path '/var/log/*' -not -path /var/lib/conn3x-changes -not -path /var/lib/conn3x-copies 2>/dev/null || true",
  );
