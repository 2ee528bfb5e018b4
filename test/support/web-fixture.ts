/**
 * @module A fixture for `conn3x -engine` tests: a circuit with three files and a handler on two hosts. Each test has
 * its own directory, and the hosts are cleaned up afterwards.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach } from "vitest";
import { conn3x } from "../e2e/conn3x.ts";
import type { LabHost } from "./lab/host.ts";
import type { Lab } from "./lab/lab.ts";

/** Registers the fixture's hooks and returns its helpers. Call it inside `describe`. */
export function createWebFixture(lab: { readonly lab: Lab; readonly hosts: readonly LabHost[] }) {
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-engines-"));
  });
  const write = (text: string): void => writeFileSync(join(directory, "main.circuit.hcl"), text);
  const hosts = (): readonly [LabHost, LabHost] => [lab.hosts[0]!, lab.hosts[1]!];
  const login = () => `
  ssh {
    user             = "deploy"
    private_key_file = "${lab.lab.keyFile}"
    known_hosts_file = "${lab.lab.knownHostsFile}"
    agent            = false
    become           = true
    connect_timeout  = 3
  }
`;
  const bothHosts = () => `hosts = { web1 = "${hosts()[0].address}", web2 = "${hosts()[1].address}" }`;
  const web = (more = "") => `
circuit "web" {
  ${bothHosts()}
  ${login()}
  ${more}
  step "note" {
    file {
      path    = "/srv/note"
      content = "hello"
    }
    notify = [handler.restart]
  }

  step "pages" {
    for_each = toset(["a", "b"])
    file {
      path    = "/srv/page-\${each.key}"
      content = "page"
    }
  }

  handler "restart" {
    command {
      run = "echo ran >>/srv/runs"
    }
  }
}
`;
  afterEach(async () => {
    rmSync(directory, { recursive: true, force: true });
    await Promise.all(hosts().map((host) => host.must("rm -rf /srv/note /srv/page-* /srv/runs /srv/last")));
  });
  const plain = (...args: readonly string[]) => conn3x(directory, ...args);
  return { directory: () => directory, write, hosts, login, bothHosts, web, plain };
}
