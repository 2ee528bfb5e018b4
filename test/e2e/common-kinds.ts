/**
 * @module Steps for the kinds that are most common in public Ansible roles, for tests that use many kinds in one
 * circuit.
 */

/** Maps each kind to a function that returns the settings of its nth step. */
type SettingsByKind = Readonly<Record<string, (n: number) => object>>;

const created = (name: string) => ({ path: `/etc/app/${name}`, create: true });

export const commonKinds: SettingsByKind = {
  package: (n) => ({ name: ["cron", "sudo", "dash"][n] }),
  group: (n) => ({ name: `team${n}` }),
  user: (n) => ({ name: `app${n}`, groups: [`team${n}`] }),
  sudoers: (n) => ({ name: `app${n}`, users: [`app${n}`], commands: ["/usr/bin/id"] }),
  directory: (n) => ({ path: `/srv/app${n}`, owner: `app${n}` }),
  file: (n) => ({ path: `/etc/app/file${n}`, content: "text" }),
  link: (n) => ({ path: `/etc/app/link${n}`, target: `file${n}` }),
  line: (n) => ({ ...created(`lines${n}`), line: "text" }),
  block: (n) => ({ ...created(`lines${n}`), name: "app", content: "more" }),
  ini: (n) => ({ ...created(`${n}.ini`), key: "a", value: "1" }),
  json_value: (n) => ({ ...created(`${n}.json`), key: ["a"], value: 1 }),
  yaml_value: (n) => ({ ...created(`${n}.yaml`), key: ["a"], value: 1 }),
  hosts_entry: (n) => ({ name: `db${n}`, addresses: [`192.0.2.${n + 1}`] }),
  limits: (n) => ({ name: `app${n}`, domain: `app${n}`, soft: { core: 0 } }),
  sysctl: (n) => ({ name: `net.ipv4.tcp_keepalive_${["time", "intvl", "probes"][n]}`, value: "60" }),
  mount: (n) => ({ path: `/mnt/app${n}`, source: "tmpfs", type: "tmpfs" }),
  cron: (n) => ({ name: `app${n}`, schedule: "0 3 29 2 *", command: "true" }),
  systemd_unit: (n) => ({ name: `app${n}.service`, content: "[Service]\nExecStart=/bin/true\n" }),
  service: (n) => ({ name: ["cron", "ssh", "lab-worker"][n], running: true }),
  command: (n) => ({ run: `touch /srv/done${n}`, creates: `/srv/done${n}` }),
};

/** Renders one step for each kind and number, with names such as `file0`. */
export const renderSteps = (kinds: SettingsByKind, numbers: readonly number[]): readonly string[] =>
  Object.entries(kinds).flatMap(([kind, settings]) =>
    numbers.map((n) => {
      const body = Object.entries(settings(n)).map(([name, value]) => `${name} = ${JSON.stringify(value)}\n`);
      return `step "${kind}${n}" {\n${kind} {\n${body.join("")}}\n}\n`;
    }),
  );
