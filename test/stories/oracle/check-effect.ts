/** @module Checks that the programs that own the objects report the declared values (G2). */
import { isDeepStrictEqual } from "node:util";
import type { LabHost } from "../../support/lab/host.ts";
import type { Settings, Step } from "../story.ts";
import type { Inspector } from "./inspector.ts";
import { Violation } from "./violation.ts";

/**
 * Returns shell conditions that are true if a step has its effect. With `state = "absent"`, they must all be false.
 * Falsy entries are skipped.
 */
type Reader = (settings: Settings) => readonly unknown[];

const quote = (value: unknown): string => `'${String(value).replaceAll("'", `'\\''`)}'`;
const list = (value: unknown): readonly string[] => (value ?? []) as readonly string[];
const prints = (command: string, value: unknown) =>
  value !== undefined && `[ "$(${command})" = ${quote(String(value).trimEnd())} ]`;
const contains = (command: string, value: unknown): string => `${command} | grep -qF -- ${quote(value)}`;
const holds = (command: string, wanted: unknown) => wanted !== undefined && `${wanted ? "" : "! "}${command}`;
const psql = (query: string, database: unknown = "postgres"): string =>
  `runuser -u postgres -- /usr/lib/postgresql/*/bin/psql -XAtq -d ${database} -c ${quote(query)}`;
const mysql = (query: string): string => `mysql -Ne ${quote(query)}`;

const metadata: Reader = (s) => [
  `test -e ${s.path}`,
  prints(`stat -c %04a ${s.path}`, s.mode),
  prints(`stat -c %U ${s.path}`, s.owner),
  prints(`stat -c %G ${s.path}`, s.group),
];
const unit: Reader = (s) => [
  holds(`systemctl -q is-active ${s.name}`, s.running),
  holds(`systemctl -q is-enabled ${s.name}`, s.enabled),
];

/** The readers for whole files, which do not apply if another step edits the file. */
const contentReaders: Readonly<Record<string, Reader>> = {
  file: (s) => [prints(`cat ${s.path}`, s.content)],
  template: (s) => [prints(`cat ${s.path}`, `name=${(s.vars as Settings).name}`)],
  fragments: (s) => [prints(`cat ${s.path}`, Object.values(s.parts as Settings).join(""))],
  download: (s) => [`curl -s ${s.url} | cmp - ${s.path}`],
  tree: (s) => [prints(`cat ${s.path}/app.conf`, `k=${String(s.source).at(-1)}`)],
};

const readers: Readonly<Record<string, Reader>> = {
  ...Object.fromEntries(
    ["file", "template", "fragments", "download", "directory", "permissions", "archive"].map((kind) => [
      kind,
      metadata,
    ]),
  ),
  absent: (s) => [`! test -e ${s.path}`],
  acl: (s) => [contains(`getfacl -p ${s.path}`, `${s.entry}:${String(s.permissions).padEnd(3, "-")}`)],
  alternatives: (s) => [prints(`readlink -f ${s.link}`, s.path)],
  apparmor_profile: (s) => [
    contains(`apparmor_parser -QKN </etc/apparmor.d/${s.name}`, "story"),
    holds(`test -L /etc/apparmor.d/disable/${s.name}`, s.mode === "disabled"),
  ],
  authorized_key: (s) =>
    String(s.key)
      .split("\n")
      .map((key) => contains(`cat ~${s.user}/.ssh/authorized_keys`, key)),
  block: (s) =>
    String(s.content)
      .trimEnd()
      .split("\n")
      .map((line) => contains(`cat ${s.path}`, line)),
  capabilities: (s) => list(s.capabilities).map((name) => contains(`getcap ${s.path}`, name)),
  certificate: (s) => [
    contains(`openssl x509 -noout -subject -in ${s.path}`, s.common_name),
    `[ "$(openssl x509 -noout -pubkey -in ${s.path})" = "$(openssl pkey -pubout -in ${s.key_path})" ]`,
  ],
  container: (s) => {
    const inspect = (field: string) => `podman container inspect -f '{{.${field}}}' ${s.name}`;
    return [
      prints(inspect("ImageName"), s.image),
      prints(inspect("State.Running"), s.running),
      holds(contains(inspect("Config.Env"), "A=1"), s.environment !== undefined),
      holds(contains(inspect("Mounts"), "v0"), s.volumes !== undefined),
    ];
  },
  container_network: (s) => [
    prints(`podman network inspect -f '{{.Internal}}' ${s.name}`, s.internal ?? false),
    prints(`podman network inspect -f '{{.Labels.tier}}' ${s.name}`, (s.labels as Settings)?.tier),
  ],
  container_volume: (s) => [
    `podman volume exists ${s.name}`,
    prints(`podman volume inspect -f '{{.Labels.tier}}' ${s.name}`, (s.labels as Settings)?.tier),
  ],
  cron: (s) => [contains(s.crontab ? `crontab -lu ${s.crontab}` : "cat /etc/cron.d/*", s.schedule)],
  custom: (s) => [prints(`cat /srv/story/${s.name}`, s.want)],
  debconf: (s) => [prints(`echo GET ${s.question} | debconf-communicate`, `0 ${s.value}`)],
  divert: (s) => [prints(`dpkg-divert --truename ${s.path}`, `${s.path}.distrib`)],
  filesystem: (s) => [prints(`blkid -p -o value -s LABEL ${s.device}`, s.label)],
  firewall_rule: (s) => [
    `nft list ruleset | grep -qE 'dport.* ${s.port}\\b.*${s.action === "deny" ? "drop" : "accept"}'`,
  ],
  flatpak: (s) => [`flatpak info ${s.name}`, prints(`flatpak info -o ${s.name}`, s.remote)],
  git: (s) => [`[ "$(git -C ${s.path} rev-parse HEAD)" = "$(git -C ${s.url} rev-parse ${s.ref})" ]`],
  group: (s) => [
    `getent group ${s.name}`,
    prints(`getent group ${s.name} | cut -d: -f3`, s.gid),
    prints(
      `getent group ${s.name} | cut -d: -f4 | tr , '\\n' | sort`,
      s.members && list(s.members).toSorted().join("\n"),
    ),
  ],
  hostname: (s) => [prints("hostname", s.name)],
  hosts_entry: (s) => list(s.addresses).map((address) => contains(`getent hosts ${s.name}`, address)),
  http_request: (s) =>
    Object.entries(JSON.parse(String(s.body))).map(([name, value]) =>
      contains(`curl -s ${s.url}`, `"${name}":${value}`),
    ),
  kernel_module: (s) => [
    holds(`modprobe -c | grep -x 'blacklist ${s.name}'`, s.state === "blocked"),
    holds(`cat /etc/modules-load.d/* | grep -x ${s.name}`, s.state === undefined),
    ...Object.entries(s.options ?? {}).map(
      ([name, value]) => `modprobe -c | grep -E '^options ${s.name} .*${name}=${value}'`,
    ),
  ],
  known_host: (s) => [
    contains(`ssh-keygen -F ${s.name} -f ${s.user ? `~${s.user}/.ssh/` : "/etc/ssh/ssh_"}known_hosts`, s.key),
  ],
  limits: (s) => [
    `grep -E '^${s.domain}\\s+soft\\s+nofile\\s+${(s.soft as Settings).nofile}$' /etc/security/limits.d/*`,
  ],
  line: (s) => [`grep ${s.line === undefined ? `-E ${quote(s.regexp)}` : `-xF ${quote(s.line)}`} ${s.path}`],
  link: (s) => [prints(`readlink ${s.path}`, s.target)],
  locale: (s) => [
    prints(`LC_ALL=${s.name} locale 2>&1 >/dev/null`, ""),
    s.default && prints(". /etc/default/locale; echo $LANG", s.name),
  ],
  lvm: (s) => [
    ...list(s.devices).map((device) => contains(`pvs --noheadings -o vg_name ${device}`, s.name)),
    ...Object.entries(s.volumes ?? {}).map(
      ([name, size]) => `lvs -o lv_name -S 'lv_size>=${size}' ${s.name} | grep -w ${name}`,
    ),
  ],
  mount: (s) => [`mountpoint ${s.path}`, `findmnt --fstab ${s.path}`],
  mysql_database: (s) => [prints(mysql(`USE ${s.name}; SELECT @@collation_database`), s.collation)],
  mysql_grant: (s) =>
    list(s.privileges).map((name) => contains(mysql(`SHOW GRANTS FOR ${s.user}@localhost`), name)),
  mysql_user: (s) => [
    prints(mysql(`SELECT max_user_connections FROM mysql.user WHERE user = '${s.name}'`), s.connection_limit),
  ],
  package: (s) =>
    list(s.names ?? [s.name]).flatMap((name) => [
      contains(`dpkg -s ${name}`, `${s.hold ? "hold " : ""}ok installed`),
      s.version && contains(`dpkg -s ${name}`, `Version: ${s.version}`),
    ]),
  postgresql_database: (s) => [
    prints(psql(`SELECT datconnlimit FROM pg_database WHERE datname = '${s.name}'`), s.connection_limit),
  ],
  postgresql_grant: (s) => {
    const inTransaction = (create: string, query: string) =>
      psql(`BEGIN; ${create}; SELECT ${query}; ROLLBACK`, s.database);
    const role = String(s.role).toLowerCase();
    if (s.on === "future_functions") {
      const create = "CREATE FUNCTION f() RETURNS int RETURN 1";
      const query = `has_function_privilege('${role}', 'f()', 'EXECUTE')`;
      return [prints(inTransaction(create, query), list(s.privileges).length > 0 ? "t" : "f")];
    }
    const table = s.on === "future_tables" ? "future" : (s.object ?? "t2");
    return list(s.privileges).map((name) =>
      prints(
        inTransaction("CREATE TABLE future ()", `has_table_privilege('${role}', '${table}', '${name}')`),
        "t",
      ),
    );
  },
  postgresql_role: (s) => [
    prints(psql(`SELECT rolconnlimit FROM pg_roles WHERE rolname = '${s.name}'`), s.connection_limit),
    ...list(s.member_of).map((role) =>
      prints(psql(`SELECT pg_has_role('${s.name}', '${role}', 'member')`), "t"),
    ),
  ],
  python_environment: (s) =>
    list(s.packages).map((requirement) => {
      const [name, version] = requirement.split("==");
      return prints(`${s.path}/bin/python -Bc 'import ${name}; print(${name}.v)'`, version);
    }),
  replace: (s) => [`! grep -E ${quote(s.regexp)} ${s.path}`],
  repository: (s) => [holds(contains("apt-get update --print-uris", s.url), s.enabled)],
  service: unit,
  snap: (s) => [
    `snap list | grep '^${s.name} .*${s.channel ?? ""}'`,
    ...Object.entries(s.options ?? {}).map(
      ([name, value]) => `snap get ${s.name} | tr -d '"' | grep '${name}: ${value}'`,
    ),
  ],
  ssh_config_option: (s) => [
    contains(`runuser -u ${s.user} -- ssh -G ${s.host}`, `${String(s.name).toLowerCase()} ${s.value}`),
  ],
  sshd: (s) =>
    Object.entries(s.settings as Settings).map(([keyword, value]) =>
      contains(
        `sshd -T -C user=${s.match ? "plain" : "deploy"},host=a,addr=192.0.2.1 | awk '{ $1 = tolower($1); print }'`,
        `${keyword.toLowerCase()} ${typeof value === "boolean" ? (value ? "yes" : "no") : value}`,
      ),
    ),
  // The argument `abc` stands for any argument that a regular expression in a story accepts.
  sudoers: (s) =>
    list(s.commands).map((command) => `sudo -l -U ${list(s.users)[0]} ${command.replace(/\^.*/, "abc")}`),
  swap: (s) => [prints(`du -m --apparent-size ${s.path} | cut -f1`, Number.parseInt(String(s.size), 10))],
  sysctl: (s) => [
    prints(
      `/lib/systemd/systemd-sysctl --cat-config | tr -d ' ' | sed -n 's/^${s.name}=//p' | tail -n 1`,
      s.value,
    ),
  ],
  systemd_unit: (s) => [...unit(s), prints(`systemctl show --value -p NeedDaemonReload ${s.name}`, "no")],
  timer: (s) => [holds(`systemctl -q is-active ${s.name}.timer`, s.enabled ?? true)],
  timezone: (s) => [contains("readlink /etc/localtime", s.name)],
  user: (s) => [
    `id ${s.name}`,
    prints(`id -u ${s.name}`, s.uid),
    prints(`id -gn ${s.name}`, s.group),
    prints(`getent passwd ${s.name} | cut -d: -f7`, s.shell),
    s.create_home && `test -d ~${s.name}`,
    ...list(s.groups).map((group) => `id -nG ${s.name} | grep -qw ${group}`),
  ],
};

const parsedKinds = ["ini", "json_value", "toml_value", "yaml_value"];

async function checkParsedValue(inspector: Inspector, { kind, settings }: Step): Promise<void> {
  const document = await inspector.parse(kind, String(settings.path)).catch((error: Error) => {
    throw new Violation("G2 the file cannot be parsed", [kind], error.message);
  });
  const keys = kind === "ini" ? [String(settings.section), String(settings.key)] : list(settings.key);
  const actual = keys.reduce((parent, key) => (parent as Settings | undefined)?.[key], document);
  if (!isDeepStrictEqual(actual, settings.state === "absent" ? undefined : settings.value))
    throw new Violation("G2 the declared value is not in effect", [kind], { settings, document });
}

/** Throws a Violation if the host does not have the value that one of the steps declares. */
export async function checkEffect(
  host: LabHost,
  inspector: Inspector,
  steps: readonly Step[],
): Promise<void> {
  const enabled = steps.filter((step) => step.when !== false);
  const lines: string[] = [];
  for (const [index, step] of enabled.entries()) {
    const { kind, settings } = step;
    if (parsedKinds.includes(kind)) await checkParsedValue(inspector, step);
    const isEditedLater = enabled
      .slice(index + 1)
      .some((later) => later.kind === "line" && `${later.settings.path}/`.startsWith(`${settings.path}/`));
    const conditions = [readers[kind], isEditedLater ? undefined : contentReaders[kind]].flatMap(
      (reader) => reader?.(settings).filter(Boolean) ?? [],
    );
    const negation = settings.state === "absent" ? "! " : "";
    for (const condition of conditions)
      lines.push(`${negation}{ ${condition}; } >/dev/null || { echo ${kind} ${quote(condition)}; exit; }`);
  }
  if (lines.length === 0) return;
  const { stdout, stderr } = await host.exec(lines.join("\n"));
  if (stdout !== "")
    throw new Violation("G2 the declared value is not in effect", stdout.split(" ", 1), stdout + stderr);
}
