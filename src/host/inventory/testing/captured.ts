/**
 * @module The inventories of `test/fixtures/inventories`, each with the hosts that Ansible found in it.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const inventoriesFolder = join(import.meta.dirname, "../../../../test/fixtures/inventories");

/** By inventory and host, the variables that Ansible converts to numbers and Conn3x deliberately keeps as strings. */
const keptAsWritten: Readonly<Record<string, Record<string, object>>> = {
  "ini-host-values": { a: { float: "1.50", zero: "00" } },
  "yaml-scalars": {
    a: {
      numbers: ["0644", "089", 31, 3, 1000, -7, 3, "1.50", 0.5, "1e3", 1000, "0o17", 0],
      time: "12:30",
    },
  },
};

export const capturedInventories = () =>
  readdirSync(inventoriesFolder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => {
      const folder = join(inventoriesFolder, name);
      const source = readdirSync(folder).find((file) => file.startsWith("inventory"))!;
      const playbooks = join(folder, "playbooks");
      return {
        name,
        path: join(folder, source),
        playbookDirectory: existsSync(playbooks) ? playbooks : undefined,
        hosts: hostsIn(readFileSync(join(folder, "list.json"), "utf8"), keptAsWritten[name]),
      };
    });

/** @param list the output of `ansible-inventory --list` */
function hostsIn(list: string, differences: Record<string, object> = {}): Record<string, unknown> {
  const { _meta, all: _, ...rest } = JSON.parse(list, (_key, value) => value?.__ansible_unsafe ?? value);
  const groups: Record<string, { hosts?: string[]; children?: string[] }> = rest;
  const members = (group: string): string[] => [
    ...(groups[group]?.hosts ?? []),
    ...(groups[group]?.children ?? []).flatMap(members),
  ];
  const names = Object.keys(groups).sort();
  return Object.fromEntries(
    names.flatMap(members).map((host) => {
      const {
        ansible_host: address = host,
        ansible_port: port,
        ansible_user: user,
        ...vars
      } = _meta.hostvars[host] ?? {};
      return [
        host,
        {
          address,
          port,
          user,
          vars: { ...vars, ...differences[host] },
          groups: names.filter((group) => members(group).includes(host)),
        },
      ];
    }),
  );
}
