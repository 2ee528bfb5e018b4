/** @module A loop for each kind. The type of the table requires an entry for every new kind. */
import type { BuiltInKindName } from "../../../src/resources/index.ts";

type Settings = Readonly<Record<string, unknown>>;

export interface Workload {
  /** Returns the settings of item `n`. An edit changes `version` from 0 to 1. */
  readonly settings: (n: number, version: number) => Settings;
  /** The packages that the host needs. */
  readonly packages?: string;
  /** Returns a script that creates what item `n` needs. */
  readonly prepare?: (n: number) => string;
  /** The module of ansible-core for the same work, its arguments, and those that remove the object. */
  readonly peer?: readonly [module: string, args: Workload["settings"], removal?: Settings];
}

const absent = { state: "absent" };
const touch = (n: number) => `echo a >/srv/f${n}`;
const key = (n: number) =>
  `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${Buffer.from(`\0${String(n).padStart(32)}`)
    .toString("base64")
    .slice(1)}`;
const value = (path: string): Workload => ({
  settings: (n, v) => ({ path, key: ["app", `k${n}`], value: v, create: true }),
});
const line = (n: number, v: number) => ({
  path: "/srv/lines",
  regexp: `^k${n}=`,
  line: `k${n}=${v}`,
  create: true,
});
const rule = (n: number, v: number) => `u${n} ALL=(root) /bin/c${v}\n`;
const unit = (v: number) => `[Service]\nExecStart=/bin/sleep 9${v}\n`;
const sql = {
  postgresql: (statement: string) => `runuser -u postgres -- psql -qc '${statement}'`,
  mysql: (statement: string) => `mariadb -e '${statement}'`,
};
/** Builds a package in a local repository, which the first item adds. */
const buildPackage = (n: number) => String.raw`mkdir -p /srv/apt/p${n}/DEBIAN; cd /srv/apt
printf 'Package: p${n}\nVersion: 1\nArchitecture: all\nMaintainer: lab\nDescription: p\n' >p${n}/DEBIAN/control
dpkg-deb -Znone -b p${n} >/dev/null
{ cat p${n}/DEBIAN/control; printf 'Filename: ./p${n}.deb\nSize: %s\n\n' $(wc -c <p${n}.deb); } >>Packages
echo 'deb [trusted=yes] file:/srv/apt ./' >/etc/apt/sources.list.d/bench.list; touch /run/stale`;

const single = "A host has only one.";
const external = "Its time is that of another program or server.";
const kernel = "It needs the virtual machine.";
const handler = "It is a handler.";
const reads = "It only reads.";

/** The workload of each kind, or the reason why a loop of it is not measured. */
export const workloads: Readonly<Record<BuiltInKindName, Workload | string>> = {
  file: {
    settings: (n, v) => ({ path: `/srv/f${n}`, content: `${v}\n` }),
    peer: ["copy", (n, v) => ({ dest: `/srv/f${n}`, content: `${v}\n` })],
  },
  directory: {
    settings: (n, v) => ({ path: `/srv/d${n}`, mode: `075${v}` }),
    peer: ["file", (n, v) => ({ path: `/srv/d${n}`, mode: `075${v}`, state: "directory" }), absent],
  },
  link: {
    settings: (n, v) => ({ path: `/srv/l${n}`, target: ["/etc", "/usr"][v] }),
    peer: ["file", (n, v) => ({ path: `/srv/l${n}`, src: ["/etc", "/usr"][v], state: "link" }), absent],
  },
  tree: "The benchmark `bulk` measures it.",
  fragments: { settings: (n, v) => ({ path: `/srv/f${n}`, parts: { a: "a\n", b: `${v}\n` } }) },
  permissions: {
    prepare: touch,
    settings: (n, v) => ({ path: `/srv/f${n}`, mode: `060${v}` }),
    peer: ["file", (n, v) => ({ path: `/srv/f${n}`, mode: `060${v}` })],
  },
  absent: {
    prepare: (n) => `touch /srv/f${n}-0 /srv/f${n}-1`,
    settings: (n, v) => ({ path: `/srv/f${n}-${v}` }),
    peer: ["file", (n, v) => ({ path: `/srv/f${n}-${v}`, ...absent })],
  },
  line: { settings: line, peer: ["lineinfile", line, absent] },
  block: {
    settings: (n, v) => ({ path: "/srv/blocks", name: `b${n}`, content: `${v}\n`, create: true }),
    peer: [
      "blockinfile",
      (n, v) => ({ path: "/srv/blocks", marker: `# {mark} b${n}`, block: `${v}\n`, create: true }),
      absent,
    ],
  },
  replace: {
    prepare: (n) => `echo k${n}=a >>/srv/keys`,
    settings: (n, v) => ({ path: "/srv/keys", regexp: `^k${n}=.*`, replacement: `k${n}=${v}` }),
    peer: ["replace", (n, v) => ({ path: "/srv/keys", regexp: `^k${n}=.*`, replace: `k${n}=${v}` })],
  },
  ini: {
    settings: (n, v) => ({ path: "/srv/a.ini", section: "a", key: `k${n}`, value: `${v}`, create: true }),
  },
  json_value: value("/srv/a.json"),
  yaml_value: value("/srv/a.yaml"),
  toml_value: value("/srv/a.toml"),
  hosts_entry: { settings: (n, v) => ({ name: `h${n}.invalid`, addresses: [`2001:db8::${v}:${n}`] }) },
  limits: {
    settings: (n, v) => ({ name: `l${n}`, domain: `${5000 + n}:${5000 + n}`, soft: { nofile: 2000 + v } }),
  },
  package: {
    prepare: buildPackage,
    settings: (n, v) => ({ name: `p${n}`, hold: v === 1, on_remove: "delete" }),
  },
  package_upgrade: single,
  repository: external,
  debconf: {
    settings: (n, v) => ({ question: `app/q${n}`, type: "string", value: `${v}` }),
    peer: ["debconf", (n, v) => ({ name: "app", question: `app/q${n}`, vtype: "string", value: `${v}` })],
  },
  alternatives: {
    prepare: (n) =>
      `for p in true false; do update-alternatives --quiet --install /srv/a${n} a${n} /bin/$p 1; done`,
    settings: (n, v) => ({ name: `a${n}`, path: ["/bin/false", "/bin/true"][v] }),
  },
  divert: { prepare: touch, settings: (n, v) => ({ path: `/srv/f${n}`, to: `/srv/f${n}.${v}` }) },
  flatpak: external,
  snap: external,
  python_environment: external,
  download: external,
  archive: "The benchmark `bulk` measures it.",
  git: external,
  release_directory: external,
  release_retention: single,
  service: {
    prepare: (n) =>
      `printf '${unit(0)}[Install]\nWantedBy=multi-user.target\n' >/etc/systemd/system/s${n}.service`,
    settings: (n, v) => ({ name: `s${n}`, enabled: v === 0 }),
    peer: ["systemd_service", (n, v) => ({ name: `s${n}`, enabled: v === 0 })],
  },
  systemd_unit: { settings: (n, v) => ({ name: `u${n}.service`, content: unit(v) }) },
  timer: { settings: (n, v) => ({ name: `t${n}`, on_calendar: `0${v}:30`, command: "true" }) },
  cron: {
    settings: (n, v) => ({ name: `j${n}`, crontab: "root", schedule: `${v} 2 * * *`, command: `: ${n}` }),
    peer: ["cron", (n, v) => ({ name: `j${n}`, minute: `${v}`, hour: "2", job: `: ${n}` }), absent],
  },
  sysctl: {
    prepare: (n) => `ip link add v${n} type veth peer name w${n}`,
    settings: (n, v) => ({ name: `net.ipv4.conf.v${n}.arp_announce`, value: `${v + 1}` }),
  },
  kernel_module: kernel,
  hostname: single,
  timezone: single,
  locale: external,
  selinux: kernel,
  apparmor_profile: kernel,
  mount: {
    settings: (n, v) => ({ path: `/srv/m${n}`, source: "tmpfs", type: "tmpfs", options: [`size=${v + 1}M`] }),
  },
  swap: kernel,
  filesystem: external,
  lvm: kernel,
  user: {
    settings: (n, v) => ({ name: `u${n}`, comment: `${v}`, groups: ["adm"] }),
    peer: ["user", (n, v) => ({ name: `u${n}`, comment: `${v}`, groups: ["adm"] }), { groups: [] }],
  },
  group: {
    settings: (n, v) => ({ name: `g${n}`, gid: 3000 + 2 * n + v, on_remove: "delete" }),
    peer: ["group", (n, v) => ({ name: `g${n}`, gid: 3000 + 2 * n + v }), absent],
  },
  authorized_key: { settings: (n, v) => ({ user: "plain", key: key(2 * n + v) }) },
  sudoers: {
    settings: (n, v) => ({ name: `r${n}`, content: rule(n, v) }),
    peer: [
      "copy",
      (n, v) => ({ dest: `/etc/sudoers.d/r${n}`, content: rule(n, v), validate: "visudo -cf %s" }),
    ],
  },
  sshd: { settings: (n, v) => ({ name: `m${n}`, match: `User u${n}`, settings: { MaxSessions: 2 + v } }) },
  ssh_config_option: { settings: (n, v) => ({ host: `h${n}.invalid`, name: "Port", value: `2${v}` }) },
  known_host: {
    settings: (n, v) => ({ name: `h${n}.invalid`, key: key(v) }),
    peer: ["known_hosts", (n, v) => ({ name: `h${n}.invalid`, key: `h${n}.invalid ${key(v)}` }), absent],
  },
  firewall_rule: {
    packages: "nftables iptables",
    settings: (n, v) => ({ port: `${3000 + 2 * n + v}` }),
    peer: [
      "iptables",
      (n, v) => ({
        chain: "INPUT",
        protocol: "tcp",
        destination_port: `${3000 + 2 * n + v}`,
        jump: "ACCEPT",
      }),
      absent,
    ],
  },
  firewall_rules: single,
  acl: {
    packages: "acl",
    prepare: touch,
    settings: (n, v) => ({ path: `/srv/f${n}`, entry: "user:plain", permissions: ["r", "rw"][v] }),
  },
  capabilities: {
    packages: "libcap2-bin",
    prepare: (n) => `cp /bin/true /srv/c${n}`,
    settings: (n, v) => ({ path: `/srv/c${n}`, capabilities: [["cap_net_raw", "cap_kill"][v]] }),
  },
  certificate: external,
  postgresql_database: {
    packages: "postgresql",
    settings: (n, v) => ({ name: `d${n}`, connection_limit: 5 + v, on_remove: "delete" }),
  },
  postgresql_role: {
    packages: "postgresql",
    settings: (n, v) => ({ name: `r${n}`, login: true, connection_limit: 5 + v }),
  },
  postgresql_grant: {
    packages: "postgresql",
    prepare: (n) => sql.postgresql(`CREATE ROLE r${n}`),
    settings: (n, v) => ({
      role: `r${n}`,
      database: "postgres",
      on: "database",
      privileges: [["CREATE", "TEMPORARY"][v]],
    }),
  },
  mysql_database: {
    packages: "mariadb-server",
    settings: (n, v) => ({ name: `d${n}`, collation: ["utf8mb4_bin", "latin1_bin"][v], on_remove: "delete" }),
  },
  mysql_user: {
    packages: "mariadb-server",
    settings: (n, v) => ({ name: `u${n}`, plugin: "unix_socket", connection_limit: 5 + v }),
  },
  mysql_grant: {
    packages: "mariadb-server",
    prepare: (n) => sql.mysql(`CREATE USER u${n}@localhost`),
    settings: (n, v) => ({ user: `u${n}`, database: "app", privileges: [["SELECT", "INSERT"][v]] }),
  },
  container: external,
  container_network: external,
  container_volume: external,
  compose: external,
  command: {
    settings: (n, v) => ({ run: `touch /srv/f${n}-${v}`, creates: `/srv/f${n}-${v}` }),
    peer: ["command", (n, v) => ({ cmd: `touch /srv/f${n}-${v}`, creates: `/srv/f${n}-${v}` })],
  },
  custom: "It runs commands in the same way as `command`.",
  custom_facts: reads,
  http_request: external,
  ansible: external,
  stat: reads,
  find: reads,
  getent: reads,
  read_file: reads,
  query: reads,
  facts: reads,
  assert: reads,
  wait_for: reads,
  reboot: single,
  service_action: handler,
  command_action: handler,
  wait_for_action: handler,
  maintenance_action: handler,
};
