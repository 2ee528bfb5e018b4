/**
 * @module Provides a circuit that lists one host under many names. With `-var=trouble=true`, all but two of the names
 * fail, each in a different way.
 */
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type DemoHost, startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { generateKeyPair } from "../../../src/host/demo/key-pair.ts";

export interface HostFailure {
  /** The login settings that override the working ones. */
  readonly settings: string;
  /** The summary of the expected diagnostic. */
  readonly summary: string;
}

export interface FailingHostsSite {
  readonly directory: string;
  readonly host: DemoHost;
  /** The failure of each failing host, keyed by host name. */
  readonly troubles: Readonly<Record<string, HostFailure>>;
  /** The names of the two healthy hosts, which sort first and last. */
  readonly healthy: readonly [string, string];
  /** Returns the path of the file that is managed for the given host name. */
  file(name: string): string;
  remove(): Promise<void>;
}

const unusable = "Invalid login settings";
const refused = "Host refused the login";
const unreachable = "Host is unreachable";

export async function openFailingHostsSite(): Promise<FailingHostsSite> {
  const host = await startDemoHost();
  const directory = mkdtempSync(join(tmpdir(), "conn3x-trouble-"));
  const at = (name: string, text: string, mode = 0o600): string => {
    const path = join(directory, name);
    writeFileSync(path, text, { mode });
    return path;
  };
  const sudo = at("sudo", "#!/bin/sh\necho 'conn3x is not in the sudoers file.' >&2\nexit 1\n");
  writeFileSync(join(host.root, "bin/sudo"), `#!/bin/sh\nexec /bin/sh ${sudo}\n`);
  chmodSync(join(host.root, "bin/sudo"), 0o755);
  at("key", host.privateKey);
  const other = generateKeyPair();
  const troubles: Record<string, HostFailure> = {
    agentless: { settings: "private_key_file = null, agent = true", summary: refused },
    badkey: { settings: `private_key_file = "${at("garbage", "garbage\n")}"`, summary: unusable },
    badconfig: { settings: `ssh_config_file = "${at("bad", 'Host *\nUser "x\n')}"`, summary: unusable },
    changed: { settings: `host_key = "${other.public}"`, summary: "Host key has changed" },
    keydirectory: { settings: `private_key_file = "${directory}"`, summary: unusable },
    missingkey: { settings: `private_key_file = "${directory}/nothing"`, summary: unusable },
    nobody: { settings: "become = true", summary: "Privilege escalation failed" },
    otherkey: { settings: `private_key_file = "${at("other", other.private)}"`, summary: refused },
    port: { settings: "port = 1", summary: unreachable },
    proxy: { settings: 'proxy_command = "/nowhere/program"', summary: unreachable },
    unknown: {
      settings: `host_key = null, known_hosts_file = "${at("none", "")}"`,
      summary: "Unknown host key",
    },
  };
  const healthy = ["a1", "z1"] as const;
  const good = `host_key = "${host.hostKey}", private_key_file = "${directory}/key"`;
  const names = [healthy[0], ...Object.keys(troubles), healthy[1]];
  at(
    "web.circuit.hcl",
    `variable "trouble" {
  default = false
}
variable "text" {
  default = "before"
}
locals {
  trouble = {
${names.map((name) => `    ${name} = { ${troubles[name]?.settings ?? ""} }`).join("\n")}
  }
}
circuit "web" {
  hosts = {
    for name, settings in local.trouble :
    name => merge({ address = "${host.address}", port = ${host.port}, ${good} }, var.trouble ? settings : {})
  }
  ssh {
    user            = "${host.user}"
    agent           = false
    connect_timeout = 5
  }
  step "note" {
    file {
      path    = "${host.root}/\${host.name}"
      content = var.text
    }
  }
}
`,
  );
  return {
    directory,
    host,
    troubles,
    healthy,
    file: (name) => join(host.root, name),
    async remove() {
      await host.close();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
