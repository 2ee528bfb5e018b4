/** @module States for each kind how to plant content in its object, or why the object holds no file content. */
import type { BuiltInKindName } from "../../../src/resources/index.ts";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { contracts } from "../kinds.ts";
import { publicKey } from "../public-keys.ts";

type Settings = (root: string) => PlainObject;

/** An object with file content. The fields that a lifecycle case also has mean the same. */
export interface ContentCase {
  readonly kind: string;
  readonly title?: string;
  readonly prepare?: (root: string) => string;
  readonly settings: Settings;
  readonly edited: Settings;
  readonly another: Settings;
  /** Returns a script that writes `mark` into the object, and creates the object if it is missing. */
  readonly plant: (root: string, mark: string) => string;
  /** A script that removes the objects outside the case's directory. */
  readonly cleanUp?: string;
  /** The reason why no scenario displaces the mark. If unset, at least one scenario must leave it only in a copy. */
  readonly staysInPlace?: string;
  /** Whether to also run the scenarios that store the marked object in the state, which few kinds handle differently. */
  readonly isStored?: true;
  /** The only scenarios to run, for a kind whose applies are slow. */
  readonly scenarios?: readonly string[];
  /** Whether the step manages secrets. Such a file is copied only when it is adopted, so that passwords do not pile up. */
  readonly hasSecrets?: true;
  /** Whether the case needs a lab host instead of a local directory. */
  readonly needsLab?: true;
  /** Whether the case needs the lab host that has Compose 2 and a Podman with quadlets. */
  readonly needsEngines?: true;
}

/** Adds to a lifecycle case of the kind, which `life` selects by its title. The default is the first case. */
type CaseDefinition = Partial<ContentCase> &
  Pick<ContentCase, "plant"> & { readonly life?: string; readonly overrides?: Settings };

/** Appends a comment to a file. A relative path starts in the case's directory. */
const append =
  (path: string): ContentCase["plant"] =>
  (root, mark) =>
    `cd ${root}; mkdir -p "$(dirname "${path}")"; echo '# ${mark}' >>"${path}"`;

/** Writes a file, with the mark in place of `MARK`. */
const write =
  (path: string, text: string): ContentCase["plant"] =>
  (root, mark) =>
    `cd ${root}; printf %s '${text.replace("MARK", mark)}' >${path}`;

/** Returns the case for a system file that the step owns. `others` matches the files of the step's other versions. */
const systemFile = (path: string, others: string): CaseDefinition => ({
  needsLab: true,
  plant: append(path),
  cleanUp: `rm -f ${path} ${others}`,
});

/** Returns the case for one line of a system file. The lines that match `pattern` belong to the step. */
function systemLine(path: string, pattern: string, line: string): CaseDefinition {
  const cleanUp = `touch ${path}; sed --follow-symlinks -i -E '/${pattern}/d' ${path}`;
  return {
    needsLab: true,
    plant: (_, mark) => `${cleanUp}; echo '${line.replace("MARK", mark)}' >>${path}`,
    cleanUp,
  };
}

/** Moves a step from its default file to the case's directory. */
const inOwnFile = (root: string) => ({ path: `${root}/conf` });

const createArchives = (root: string) =>
  `cd ${root}; mkdir -p in/bin; for v in 1 2; do echo $v >in/bin/run; tar -cf $v.tar in; done`;
const archive = (root: string, version = 1) => ({
  path: `${root}/app`,
  host_source: `${root}/${version}.tar`,
  strip: 1,
});

const createOrigin = (root: string) => `cd ${root}; git init -q -b main origin; cd origin
for v in 1 2; do echo $v >version; git add .; git -c user.name=a -c user.email=a@example.com commit -qm $v; git tag v$v; done`;

const nftablesFile: CaseDefinition = {
  needsLab: true,
  overrides: () => ({ backend: "nftables" }),
  plant: append("/etc/nftables.d/conn3x.nft"),
  cleanUp: "nft flush ruleset; rm -f /etc/nftables.d/conn3x.nft",
};

const untested = "the kind has file content, but no case yet";
const readsOnly = "the kind does not change the host";
const runsCode = "the kind runs the user's code or requests, whose effects Conn3x cannot know";
const metadata = "the kind changes only the metadata of a file";
const packaged = "the package manager owns the files, and has its own rules for modified ones";
const database = "the object is in a database, and deleting data is explicit";
const engineObject = "the container engine stores the object, and deleting a volume is explicit";
const device = "the object is a device, and erasing it is explicit";
const account =
  "the system's programs edit the fields of an account, and deleting a home directory is explicit";

const definitions: Readonly<Record<BuiltInKindName, readonly CaseDefinition[] | string>> = {
  file: [
    { plant: append("a b/it's"), isStored: true },
    { life: "with a secret", plant: append("key"), hasSecrets: true },
  ],
  directory: [{ plant: append("parent/dir/data"), staysInPlace: "a directory with entries is kept" }],
  link: [
    {
      overrides: () => ({ force: true }),
      plant: (root, mark) => `rm -f ${root}/links/current; ${append("links/current")(root, mark)}`,
    },
  ],
  tree: [{ plant: append("site/css/style.txt"), isStored: true }],
  fragments: [{ plant: append("conf") }],
  permissions: metadata,
  absent: "the deletion is explicit",

  line: [{ plant: write("conf", "Port MARK\n"), isStored: true }],
  block: [{ plant: write("conf", "# BEGIN one (managed by Conn3x)\nMARK\n# END one (managed by Conn3x)\n") }],
  replace: [{ plant: write("conf", "port MARK\n") }],
  ini: [{ plant: write("conf", "[log]\nlevel = MARK\n") }],
  json_value: [{ plant: write("conf", '{ "log": { "level": "MARK" } }\n') }],
  yaml_value: [{ plant: write("conf", "log:\n  level: MARK\n") }],
  toml_value: [{ plant: write("conf", '[log]\nlevel = "MARK"\n') }],
  hosts_entry: [systemLine("/etc/hosts", "(db|cache)\\.test", "192.0.2.9 db.test # MARK")],
  limits: [systemFile("/etc/security/limits.d/50-plain.conf", "/etc/security/limits.d/60-plain.conf")],

  package: packaged,
  package_upgrade: packaged,
  repository: [
    systemFile("/etc/apt/sources.list.d/contract.sources", "/etc/apt/sources.list.d/other.sources"),
  ],
  debconf: packaged,
  alternatives: "update-alternatives manages only links",
  divert: "dpkg-divert only renames a file, and refuses to overwrite another",
  flatpak: packaged,
  snap: packaged,
  python_environment: packaged,
  download: [{ needsLab: true, plant: append("file") }],
  archive: [
    {
      prepare: createArchives,
      settings: archive,
      edited: (root) => archive(root, 2),
      another: (root) => ({ ...archive(root), path: `${root}/other` }),
      plant: append("app/bin/run"),
    },
  ],
  git: [
    {
      prepare: createOrigin,
      overrides: (root) => ({ url: `${root}/origin`, local_changes: null }),
      plant: (root, mark) =>
        `cd ${root}; [ -d code ] || git clone -q origin code; echo ${mark} >>code/version`,
      staysInPlace:
        "a checkout with local changes is refused or kept, unless the step discards them explicitly",
    },
  ],
  release_directory: "each version has its own directory, which the step never removes once it is complete",
  release_retention: "the deletion of old releases is explicit",

  service: "the kind changes only the state of a service",
  systemd_unit: [systemFile("/etc/systemd/system/contract.target", "/etc/systemd/system/another.target")],
  timer: ["timer", "service"].map((suffix) => ({
    ...systemFile(
      `/etc/systemd/system/contract.${suffix}`,
      "/etc/systemd/system/contract.* /etc/systemd/system/another.*",
    ),
    title: `with a marked ${suffix} unit`,
  })),
  cron: [
    {
      ...systemFile("/etc/cron.d/contract", "/etc/cron.d/another"),
      plant: write("/etc/cron.d/contract", "30 2 1 1 * root true MARK\n"),
    },
    {
      title: "in a crontab",
      needsLab: true,
      overrides: () => ({ crontab: "plain", marker: "#Ansible: contract" }),
      plant: (_, mark) =>
        `{ crontab -u plain -l || printf '#Ansible: contract\\n30 2 1 1 * true\\n'; } | sed 's/ true$/ true ${mark}/' | crontab -u plain -`,
      cleanUp: "crontab -u plain -r || true",
    },
  ],

  sysctl: [systemLine("/etc/sysctl.d/zz-conn3x.conf", "^net", "net.core.somaxconn = MARK")],
  kernel_module: [
    {
      ...systemFile("/etc/modprobe.d/zz-conn3x-dummy.conf", "/etc/mod*.d/*conn3x-*.conf"),
      // A container cannot load a module.
      overrides: () => ({ state: "blocked" }),
      edited: () => ({ name: "dummy", options: { numdummies: "3" } }),
    },
  ],
  hostname: [
    { needsLab: true, plant: write("/etc/hostname", "hMARK\n"), cleanUp: "echo host >/etc/hostname" },
  ],
  timezone: "the zone is a link to a file of a package",
  locale: [
    { ...systemLine("/etc/default/locale", "^LANG=", "LANG=MARK"), overrides: () => ({ name: "C.UTF-8" }) },
  ],
  selinux: "the policy store holds the settings",
  apparmor_profile: `${untested}: a profile needs a kernel of its own`,

  mount: [
    {
      ...systemLine("/etc/fstab", " \\/mnt\\/", "tmpfs /mnt/contract tmpfs x-MARK 0 0"),
      prepare: () => "umount -q /mnt/contract /mnt/another || true",
    },
  ],
  swap: [
    {
      ...systemLine("/etc/fstab", "^\\/var\\/swap", "/var/swap1 none swap noauto,pri=9 0 0 # MARK"),
      prepare: () => "rm -f /var/swap1 /var/swap2",
      // A container cannot activate a swap area.
      overrides: () => ({ active: false }),
    },
  ],
  filesystem: device,
  lvm: device,

  user: account,
  group: account,
  authorized_key: [
    {
      ...systemLine("/home/plain/.ssh/authorized_keys", "AQEBAQEB|AgICAgIC", `no-pty ${publicKey(1)} MARK`),
      overrides: () => ({ replace_existing_options: true }),
    },
    {
      ...systemLine("/home/plain/.ssh/authorized_keys", "AQEBAQEB|AgICAgIC|AwMDAwMD", `${publicKey(3)} MARK`),
      title: "that is exclusive",
      overrides: () => ({ exclusive: true }),
    },
  ],
  sudoers: [systemFile("/etc/sudoers.d/life", "/etc/sudoers.d/other")],
  sshd: [systemFile("/etc/ssh/sshd_config.d/00-life.conf", "/etc/ssh/sshd_config.d/00-other.conf")],
  ssh_config_option: [
    {
      overrides: (root) => ({ ...inOwnFile(root), name: "User" }),
      plant: write("conf", "Host a\n  User MARK\n"),
    },
  ],
  known_host: [{ overrides: inOwnFile, plant: write("conf", `a ${publicKey(3)} MARK\n`) }],
  firewall_rule: [nftablesFile],
  firewall_rules: [nftablesFile],
  acl: metadata,
  capabilities: metadata,
  certificate: [
    { plant: append("web.crt") },
    {
      title: "with a marked key",
      needsLab: true,
      plant: append("web.key"),
      staysInPlace: "a key is never replaced",
    },
  ],

  postgresql_database: database,
  postgresql_role: database,
  postgresql_grant: database,
  mysql_database: database,
  mysql_user: database,
  mysql_grant: database,

  container: [
    {
      title: "as a quadlet",
      needsEngines: true,
      prepare: () => "podman image exists localhost/web:1 || podman import /run/image.tar localhost/web:1",
      overrides: () => ({ engine: "podman", quadlet: true, volumes: ["data:/data"] }),
      plant: append("/etc/containers/systemd/life.container"),
      cleanUp: "cd /etc/containers/systemd; rm -f life.* other.*; systemctl daemon-reload",
    },
  ],
  container_network: engineObject,
  container_volume: engineObject,
  compose: [
    {
      needsEngines: true,
      plant: (root, mark) =>
        `mkdir -p ${root}/life; cd ${root}/life; [ -f compose.yaml ] || echo 'services: { web: { image: a } }' >compose.yaml; echo '# ${mark}' >>compose.yaml`,
      scenarios: ["adoption", "edit", "removal"],
      cleanUp: "docker rm -f life-web-1 other-web-1",
    },
  ],

  command: runsCode,
  custom: runsCode,
  custom_facts: readsOnly,
  http_request: runsCode,
  ansible: runsCode,

  stat: readsOnly,
  find: readsOnly,
  getent: readsOnly,
  read_file: readsOnly,
  query: readsOnly,
  facts: readsOnly,

  assert: readsOnly,
  wait_for: readsOnly,
  reboot: "the kind changes no file",
  service_action: "the kind changes no file",
  command_action: runsCode,
  wait_for_action: readsOnly,
  maintenance_action: runsCode,
};

function completeCase(kind: string, definition: CaseDefinition): ContentCase {
  const { life = [], labLife = [] } = contracts.get(`conn3x_${kind}`)!;
  const base = [...life, ...labLife].find(({ title }) => title === definition.life)!;
  const row = { ...base, ...definition };
  const withOverrides =
    (settings: Settings = row.settings): Settings =>
    (root) => ({ ...settings(root), ...definition.overrides?.(root) });
  return {
    ...row,
    kind,
    settings: withOverrides(row.settings),
    edited: withOverrides(row.edited),
    another: withOverrides(row.another),
  };
}

/** The kinds that have a case or a reason for having none. */
export const classifiedKinds: readonly string[] = Object.keys(definitions);

export const contentCases: readonly ContentCase[] = Object.entries(definitions).flatMap(([kind, cases]) =>
  typeof cases === "string" ? [] : cases.map((definition) => completeCase(kind, definition)),
);
