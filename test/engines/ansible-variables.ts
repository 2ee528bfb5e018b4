/** @module Runs a play that reports the values of inventory variables as Ansible evaluates them. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/**
 * Returns the output of `to_json` for each host and variable. A variable that Ansible cannot evaluate is missing.
 *
 * @param program the path of `ansible-playbook`
 * @param args the options that select the inventory and the vault password
 */
export function dumpAnsibleVariables(program: string, args: readonly string[], names: readonly string[]) {
  const home = mkdtempSync(join(tmpdir(), "conn3x-ansible-"));
  // Ansible masks vaulted values in its output, unless they are encoded.
  const msg = "DUMP {{ [inventory_hostname, item, lookup('vars', item) | to_json] | to_json | b64encode }}";
  const play = { hosts: "all", gather_facts: false, tasks: [{ debug: { msg }, loop: names }] };
  writeFileSync(join(home, "play.json"), JSON.stringify([play]));
  const { stdout, stderr } = spawnSync(program, [...args, join(home, "play.json")], {
    env: { PATH: process.env.PATH, HOME: home, LC_ALL: "C.UTF-8" },
    encoding: "utf8",
    maxBuffer: 2 ** 28,
  });
  rmSync(home, { recursive: true });
  const rows = [...stdout.matchAll(/"msg": "DUMP ([\w+/=]+)"/g)].map(
    ([, encoded]) => JSON.parse(Buffer.from(encoded!, "base64").toString()) as [string, string, string],
  );
  if (rows.length === 0)
    throw new Error(`ansible-playbook reported no variables:\n${stderr}${stdout.slice(0, 2000)}`);
  const hosts: Record<string, Record<string, string>> = {};
  for (const [host, name, json] of rows.sort()) hosts[host] = { ...hosts[host], [name]: json };
  return hosts;
}
