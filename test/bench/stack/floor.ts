/** @module Measures the floor of the first apply, which is one script on each host. */
import { readFileSync } from "node:fs";
import { quote } from "../../../src/host/shell/script.ts";
import type { Cost } from "../peers/cost.ts";
import { inSources, measureFirstRun, resetSite, type Site, writeFiles } from "./rounds.ts";
import { passwords } from "./verify.ts";

/**
 * Runs floor.sh on all hosts at once, each over a single SSH connection.
 * @throws Error if the script fails, or if the stack is incomplete
 */
export async function measureFloor(site: Site): Promise<Cost> {
  const read = (name: string) => readFileSync(inSources(name), "utf8");
  await resetSite(site);
  for (const { name } of site.hosts) {
    const variables = {
      ...passwords,
      host_name: name,
      alice_key: read("playbook/files/alice/authorized_keys").trim(),
      bob_key: read("playbook/files/bob/authorized_keys").trim(),
      nginx_conf: read("playbook/files/nginx.conf"),
    };
    const assignments = Object.entries(variables).map(([key, value]) => `${key}=${quote(value)}\n`);
    writeFiles(site, { [`${name}.sh`]: assignments.join("") + read("floor.sh") });
  }
  const runOnEach = `printf '%s\\n' "$@" | xargs -P 0 -n 1 sh -c 'ssh -F "$0" "$1" sudo sh <"$1.sh"' "$0"`;
  const names = site.hosts.map(({ name }) => name);
  return measureFirstRun(site, ["sh", "-c", runOnEach, site.lab.sshConfigFile, ...names]);
}
