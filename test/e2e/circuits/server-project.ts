/** @module Sets up the life cycle test of a ready-made circuit whose packages are in the lab's second repository. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { enableServerPackages } from "../../support/lab/base-files.ts";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { createLabProject } from "./lab-project.ts";

/** A script that enables the repository on a host, without recommended packages. */
export const enablePackages = `echo 'APT::Install-Recommends false;' >/etc/apt/apt.conf.d/lean\n${enableServerPackages}`;

/** Enables the repository on the hosts, and returns a project that is deleted at the end of the current test. */
export async function createServerProject(lab: Lab, hosts: readonly LabHost[]) {
  const project = createLabProject(mkdtempSync(join(tmpdir(), "conn3x-server-")), lab);
  onTestFinished(() => rmSync(project.directory, { recursive: true, force: true }));
  await Promise.all(hosts.map((host) => host.must(enablePackages)));
  return {
    ...project,
    /** Writes a circuit with the given body. The hosts are named web1, web2 and so on, and have a `number` variable. */
    configure(body: string, selected = hosts): void {
      const entries = selected.map((host) => {
        const number = hosts.indexOf(host) + 1;
        return `web${number} = { address = "${host.address}", user = "deploy", become = true, vars = { number = ${number} } }`;
      });
      project.write("main.circuit.hcl", `circuit "web" {\nhosts = { ${entries.join(", ")} }\n${body}\n}\n`);
    },
  };
}
