/** @module An everyday workload for lab hosts: 30 accounts, SSH and login policies, a firewall, and nginx with five sites. */
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { checkoutDirectory } from "../../support/lab/names.ts";
import type { Site } from "../stack/rounds.ts";

const fileName = "baseline.circuit.hcl";

/** Writes the configuration for the site's hosts to its directory. An existing state is kept, so a site can grow. */
export function writeBaselineWorkload({ lab, hosts, directory }: Site): void {
  mkdirSync(directory, { recursive: true });
  copyFileSync(join(checkoutDirectory(), "test/bench/baseline", fileName), join(directory, fileName));
  const variables = {
    hosts: Object.fromEntries(hosts.map(({ name, address }) => [name, address])),
    private_key_file: lab.keyFile,
    known_hosts_file: lab.knownHostsFile,
  };
  writeFileSync(join(directory, "terraform.tfvars.json"), JSON.stringify(variables));
}
