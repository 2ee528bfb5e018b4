/** @module Interprets the entries of a JSON plan, and relates them to the keys of a snapshot. */
import { hash } from "node:crypto";
import type { Settings } from "../story.ts";
import type { Difference } from "./snapshot.ts";

/** The fields of the JSON plan's `resource_changes` that the checks read. */
export interface PlannedChange {
  readonly type: string;
  readonly change: Readonly<Record<"before" | "after", Settings | null>>;
  readonly conn3x: {
    readonly effect: string;
    readonly reasons?: readonly { readonly kind: string }[];
    readonly keeps?: string;
    readonly data_loss?: unknown;
    readonly besides?: readonly string[];
    readonly file_diffs?: readonly { readonly hidden?: unknown }[];
  };
}

/** Returns the step kind of a change. */
export const getKind = ({ type }: PlannedChange): string => type.replace("conn3x_", "");

/** Returns whether the plan states that a change modifies the host. */
export const modifiesHost = ({ conn3x }: PlannedChange): boolean =>
  ["new", "taken_over", "updated", "replaced", "removed", "runs"].includes(conn3x.effect);

/** Returns whether an object stays on the host although no step declares it. Commands are never undone. */
export const keepsObject = ({ conn3x: { keeps, effect } }: PlannedChange): boolean =>
  keeps !== "shared" &&
  keeps !== "same_object" &&
  (keeps !== undefined || ["kept", "forgotten", "runs"].includes(effect));

/** Returns whether a change deletes its object because of `on_remove`, which also applies to objects that existed before. */
export const deletesOnRequest = ({ change, conn3x }: PlannedChange): boolean =>
  change.before?.on_remove === "delete" && ["removed", "replaced"].includes(conn3x.effect);

const accountFiles = "/etc/(passwd|group|shadow|gshadow|subuid|subgid)";
const unit = "unit:<name>.*|/etc/systemd/system/(.*/)?<name>.*|/etc/systemd/system/[^/]*\\.wants";
const sshDirectory = "/home/<user>/\\.ssh";
const tree = "<path>(/.*)?";

/**
 * The snapshot keys that an object of each kind consists of, as regular expressions. `<name>` stands for the value of
 * a setting. The default is the object's `path`.
 */
const footprints: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    ["absent", "directory", "git", "python_environment", "tree"].map((kind) => [kind, tree]),
  ),
  alternatives: "<link>|/(etc|var/lib/dpkg)/alternatives/<name>",
  apparmor_profile: "/etc/apparmor\\.d/((disable|force-complain)/)?<name>",
  archive: `${tree}|/var/lib/conn3x/archives/.*`,
  authorized_key: `${sshDirectory}(/authorized_keys)?`,
  certificate: "<path>|<key_path>",
  command: "<creates>",
  container: "container:<name>",
  container_network: "network:<name>",
  container_volume: "volume:<name>",
  cron: "/etc/cron\\.d/.*<name>|/var/spool/cron/crontabs/<crontab>",
  custom: "/srv/story/<name>",
  debconf: "debconf",
  divert: "<path>(\\.distrib)?|/var/lib/dpkg/diversions",
  filesystem: "<device>",
  firewall_rule: "nft|/etc/nftables.*|/etc/conn3x.*|/etc/systemd/system/.*(conn3x|nftables|\\.wants).*",
  flatpak: "flatpak:<name>",
  group: `group:<name>|${accountFiles}`,
  hostname: "hostname|/etc/(hostname|hosts)",
  hosts_entry: "/etc/hosts",
  http_request: "/srv/story/items/item",
  kernel_module: "/etc/(modprobe|modules-load)\\.d/.*<name>\\.conf",
  known_host: `${sshDirectory}(/known_hosts)?|/etc/ssh/ssh_known_hosts`,
  limits: "/etc/security/limits\\.d/<name>\\.conf",
  locale: "/etc/(locale\\.(gen|conf)|default/locale)|/usr/lib/locale/.*",
  lvm: "lvm:<name>",
  mount: "(mount:)?<path>|/etc/fstab",
  mysql_database: "database:<name>",
  mysql_grant: "grant:.*",
  mysql_user: "role:<name>",
  package: "package:.*|/var/lib/(dpkg|apt)/.*|/usr/(?!local/).*|/etc/conn3x-demo\\.conf",
  postgresql_database: "database:<name>",
  postgresql_grant: "grant:(<role>|default)",
  postgresql_role: "role:<name>",
  reboot: "boot",
  repository: "/etc/apt/.*/<name>\\..*",
  service: unit,
  snap: "/var/lib/snap-stand-in/<name>(/.*)?",
  ssh_config_option: `${sshDirectory}(/config)?`,
  sshd: "sshd:.*|/etc/ssh/sshd_config\\.d/.*<name>\\.conf",
  sudoers: "/etc/sudoers\\.d/.*<name>",
  swap: "<path>|/etc/fstab",
  sysctl: "/etc/sysctl\\.d/(<file>|zz-conn3x\\.conf)",
  systemd_unit: unit,
  timer: unit,
  timezone: "/etc/(localtime|timezone)",
  user: `passwd:<name>|group:.*|${accountFiles}|(/home/<name>|<home>)(/.*)?|/var/mail/<name>`,
};

function coversKey(kind: string, settings: Settings, { key, before, after }: Difference): boolean {
  const path = String(settings.path);
  // Missing parent directories are created with an object and removed with it.
  if (path.startsWith(`${key}/`) && [before, after].includes("absent")) return true;
  if (key.startsWith("sshd:") && path.startsWith("/etc/ssh/sshd_config")) return true;
  // A service that is running but not enabled does not survive a reboot.
  if (kind === "reboot" && [before, after].every((state) => state.includes("UnitFileState=disabled")))
    return after.includes("ActiveState=inactive");
  const pattern = (footprints[kind] ?? "<path>").replace(/<(\w+)>/g, (_, name) =>
    String(settings[name] ?? "\0").replace(/[^\w/]/g, "\\$&"),
  );
  return new RegExp(`^(?:${pattern})$`).test(key);
}

/** Returns whether a difference belongs to the object of a change, or to a side effect that the change announces. */
export const covers = (planned: PlannedChange, difference: Difference): boolean =>
  [planned.change.before, planned.change.after].some(
    (settings) => settings !== null && coversKey(getKind(planned), settings, difference),
  ) ||
  listCreatedVolumes(planned).includes(difference.key) ||
  announcesNewOwner(planned, difference);

/** Returns whether a change names a home directory whose files get a new owner or group, and only that differs. */
function announcesNewOwner({ conn3x }: PlannedChange, { key, before, after }: Difference): boolean {
  const withoutOwner = (state: string) => state.replace(/ \d+:\d+ /, " ");
  const homes = (conn3x.besides ?? []).flatMap(
    (text) => /^changes the (?:owner|group) of the files in the home directory (\/\S+)/.exec(text)?.[1] ?? [],
  );
  return (
    withoutOwner(before) === withoutOwner(after) && homes.some((home) => `${key}/`.startsWith(`${home}/`))
  );
}

const listCreatedVolumes = ({ conn3x }: PlannedChange): readonly string[] =>
  (conn3x.besides ?? []).flatMap(
    (text) => /^creates the (volume \S+)/.exec(text)?.[1]?.replace(" ", ":") ?? [],
  );

/**
 * Returns whether a kept object explains a difference from the first snapshot. It does not if the plan keeps the
 * object because it existed before Conn3x managed it, although it was absent at first.
 */
export function explainsLeftover(kept: PlannedChange, difference: Difference): boolean {
  const { path, name, role } = kept.change.before ?? {};
  const isObjectItself = difference.key === path || difference.key.endsWith(`:${name ?? role}`);
  const isWrongReason =
    kept.conn3x.keeps === "there_before" && isObjectItself && difference.before === "absent";
  return covers(kept, difference) && !isWrongReason;
}

/** Returns the paths that a change leaves behind according to its side effects. */
export const listKeptPaths = ({ conn3x }: PlannedChange): readonly string[] =>
  (conn3x.besides ?? []).flatMap((text) => /^(?:keeps|does not move) (\/[^\s,]+)/.exec(text)?.[1] ?? []);

/** Returns the fingerprint of the key in a line of `authorized_keys`, as `ssh-keygen -l` prints it. */
function getFingerprint(line: string): string {
  const key = Buffer.from(/AAAA\S+/.exec(line)?.[0] ?? "", "base64");
  return `SHA256:${hash("sha256", key, "base64").replace(/=+$/, "")}`;
}

/** Returns whether a side effect states the priority of an alternative, and the difference is only that priority. */
function statesPriority(text: string, { key, before, after }: Difference): boolean {
  const [, path, priority] = /keeps (\S+) registered with priority (\S+)$/.exec(text) ?? [];
  if (path === undefined || !key.startsWith("/var/lib/dpkg/alternatives/")) return false;
  const lines = before.split("\n");
  return lines.includes(path) && lines.with(lines.indexOf(path) + 1, priority!).join("\n") === after;
}

/**
 * Returns whether the side effects of a change name a difference from the first snapshot. That is the case for a path
 * or a priority that the change keeps, and for the keys that an exclusive `authorized_key` removes although they existed before.
 */
export function announcesLeftover(planned: PlannedChange, difference: Difference): boolean {
  const { key, before, after } = difference;
  const sideEffects = planned.conn3x.besides ?? [];
  if (listKeptPaths(planned).some((path) => `${key}/`.startsWith(`${path}/`))) return true;
  if (sideEffects.some((text) => statesPriority(text, difference))) return true;
  // The snapshot has one key for a volume group and its volumes.
  if (listKeptPaths(planned).some((path) => key === path.replace(/^\/dev\/(\w+)\/\w+$/, "lvm:$1")))
    return true;
  if (!planned.change.after?.exclusive || !covers(planned, difference)) return false;
  const isKept = (line: string) => !sideEffects.some((text) => text.includes(getFingerprint(line)));
  return before.split("\n").filter(isKept).join("\n") === after;
}
