/**
 * @module Loads the inventories in `test/fixtures/inventories`, together with the hosts that Ansible reported for them.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const inventoriesFolder = join(import.meta.dirname, "../../../../test/fixtures/inventories");

/**
 * The variables that Ansible converts to numbers but Conn3x deliberately keeps as strings, keyed by inventory and host.
 */
const expectedStringValues: Readonly<Record<string, Record<string, object>>> = {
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
        hosts: parseHostList(readFileSync(join(folder, "list.json"), "utf8"), expectedStringValues[name]),
      };
    });

/** Converts the output of `ansible-inventory --list` to the hosts that Conn3x is expected to return. */
function parseHostList(list: string, differences: Record<string, object> = {}): Record<string, unknown> {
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

/** Removes the variables that Conn3x adds for Jinja, such as `conn3x_key_order`, from hosts. */
export const withoutReservedVariables = (hosts: unknown): unknown =>
  JSON.parse(JSON.stringify(hosts, (key, value) => (key.startsWith("conn3x_") ? undefined : value)));
