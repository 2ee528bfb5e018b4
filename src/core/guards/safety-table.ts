/**
 * @module Classifies every kind for the safeguards. The table is not part of the kinds' definitions, because a plug-in must
 * not be able to switch the guards off, to hide its rows in a plan, or to make `-adopt` skip the commands of other steps.
 */
import { type BuiltInKindName, kinds } from "../../resources/index.ts";

type Row = readonly [
  /** What an apply does. The scripts of `files` only change files, whereas those of `host` may do anything. */
  effect: "checks" | "waits" | "reads" | "files" | "host",
  /**
   * What prevents a lockout: the core's `guards`, or the kind's `own` prediction, which is left to the user for a command.
   * With `rollback`, the host also reverts an unconfirmed change. `resumes` adds that a failed create is never deleted.
   */
  lockout: "guards" | "own" | "rollback" | "resumes",
  /** Whether restoring files undoes a change (rule C24). If not, it `stays`. Old files may not suit code that `migrates`, or a new `password`. */
  restore: "restorable" | "stays" | "migrates" | "password",
  /** Whether every object of the kind determines who can use a host or a database. */
  purpose: "access" | "other",
  /** Whether an object is too `specific` to be up to date on a host that has never been configured. */
  adoption: "specific" | "generic",
  /** Whether a follow-up query is `unsafe` with untrusted settings, or contacts a server only for `optional` warnings. */
  followUp: "safe" | "unsafe" | "optional",
  /**
   * What a repair could do beyond restoring the object: run a `script` from the configuration, `reboot`, bring other `content`
   * than the last apply did, or create the object without its `data`. A `handler` may run its script, but only as a handler.
   * `repair-risk.ts` lists the changes that are safe nevertheless.
   */
  repair: "none" | "handler" | "script" | "reboot" | "content" | "data",
];

// biome-ignore format: The columns are aligned.
const builtInRows: Readonly<Record<BuiltInKindName, Row>> = {
  file:                ["files",  "guards",   "restorable", "other",  "specific", "safe",     "none"],
  directory:           ["files",  "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  link:                ["files",  "guards",   "restorable", "other",  "generic",  "safe",     "none"],
  tree:                ["files",  "guards",   "restorable", "other",  "specific", "safe",     "none"],
  fragments:           ["files",  "guards",   "restorable", "other",  "specific", "safe",     "none"],
  permissions:         ["files",  "guards",   "restorable", "other",  "generic",  "safe",     "none"],
  absent:              ["files",  "guards",   "restorable", "other",  "generic",  "safe",     "none"],
  line:                ["files",  "guards",   "restorable", "other",  "generic",  "safe",     "none"],
  block:               ["files",  "guards",   "restorable", "other",  "specific", "safe",     "none"],
  replace:             ["files",  "guards",   "restorable", "other",  "generic",  "safe",     "none"],
  ini:                 ["files",  "guards",   "restorable", "other",  "generic",  "safe",     "none"],
  json_value:          ["files",  "guards",   "restorable", "other",  "generic",  "safe",     "none"],
  yaml_value:          ["files",  "guards",   "restorable", "other",  "generic",  "safe",     "none"],
  toml_value:          ["files",  "guards",   "restorable", "other",  "generic",  "safe",     "none"],
  hosts_entry:         ["host",   "guards",   "restorable", "other",  "generic",  "safe",     "none"],
  limits:              ["files",  "guards",   "restorable", "other",  "generic",  "safe",     "none"],
  package:             ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "content"],
  package_upgrade:     ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "content"],
  repository:          ["host",   "guards",   "stays",      "other",  "specific", "optional", "content"],
  debconf:             ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  alternatives:        ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  divert:              ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  flatpak:             ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  snap:                ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  python_environment:  ["host",   "guards",   "stays",      "other",  "specific", "safe",     "content"],
  download:            ["host",   "guards",   "restorable", "other",  "specific", "safe",     "content"],
  archive:             ["host",   "guards",   "stays",      "other",  "specific", "safe",     "content"],
  git:                 ["host",   "guards",   "stays",      "other",  "specific", "unsafe",   "content"],
  release_directory:   ["host",   "guards",   "stays",      "other",  "specific", "safe",     "content"],
  release_retention:   ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  service:             ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  systemd_unit:        ["host",   "guards",   "restorable", "other",  "specific", "safe",     "none"],
  timer:               ["host",   "guards",   "restorable", "other",  "specific", "safe",     "none"],
  cron:                ["host",   "guards",   "stays",      "other",  "specific", "safe",     "none"],
  sysctl:              ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  kernel_module:       ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  hostname:            ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  timezone:            ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  locale:              ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  selinux:             ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  apparmor_profile:    ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  mount:               ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  swap:                ["host",   "own",      "stays",      "other",  "generic",  "safe",     "none"],
  filesystem:          ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "data"],
  lvm:                 ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "data"],
  user:                ["host",   "own",      "stays",      "access", "generic",  "safe",     "none"],
  group:               ["host",   "own",      "stays",      "access", "generic",  "safe",     "none"],
  authorized_key:      ["files",  "own",      "stays",      "access", "generic",  "safe",     "none"],
  sudoers:             ["host",   "own",      "stays",      "access", "generic",  "unsafe",   "none"],
  sshd:                ["host",   "rollback", "stays",      "access", "generic",  "unsafe",   "none"],
  ssh_config_option:   ["host",   "guards",   "stays",      "other",  "generic",  "unsafe",   "none"],
  known_host:          ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  firewall_rule:       ["host",   "resumes",  "stays",      "access", "generic",  "safe",     "none"],
  firewall_rules:      ["host",   "resumes",  "stays",      "access", "generic",  "safe",     "none"],
  acl:                 ["files",  "guards",   "restorable", "access", "generic",  "safe",     "none"],
  capabilities:        ["host",   "guards",   "stays",      "access", "generic",  "safe",     "none"],
  certificate:         ["host",   "guards",   "restorable", "other",  "specific", "safe",     "content"],
  postgresql_database: ["host",   "guards",   "stays",      "other",  "specific", "safe",     "data"],
  postgresql_role:     ["host",   "guards",   "password",   "access", "generic",  "safe",     "none"],
  postgresql_grant:    ["host",   "guards",   "stays",      "access", "generic",  "safe",     "none"],
  mysql_database:      ["host",   "guards",   "stays",      "other",  "specific", "safe",     "data"],
  mysql_user:          ["host",   "guards",   "password",   "access", "generic",  "safe",     "none"],
  mysql_grant:         ["host",   "guards",   "stays",      "access", "generic",  "safe",     "none"],
  container:           ["host",   "guards",   "stays",      "other",  "specific", "safe",     "content"],
  container_network:   ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  container_volume:    ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "data"],
  compose:             ["host",   "guards",   "stays",      "other",  "specific", "unsafe",   "content"],
  command:             ["host",   "own",      "migrates",   "other",  "generic",  "safe",     "script"],
  custom:              ["host",   "guards",   "migrates",   "other",  "generic",  "safe",     "script"],
  custom_facts:        ["checks", "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  http_request:        ["host",   "guards",   "stays",      "other",  "specific", "safe",     "none"],
  ansible:             ["host",   "own",      "migrates",   "other",  "generic",  "safe",     "script"],
  stat:                ["reads",  "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  find:                ["reads",  "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  getent:              ["reads",  "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  read_file:           ["reads",  "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  query:               ["reads",  "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  facts:               ["checks", "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  assert:              ["checks", "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  wait_for:            ["waits",  "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  reboot:              ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "reboot"],
  service_action:      ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "handler"],
  command_action:      ["host",   "guards",   "migrates",   "other",  "generic",  "safe",     "handler"],
  wait_for_action:     ["waits",  "guards",   "stays",      "other",  "generic",  "safe",     "none"],
  maintenance_action:  ["host",   "guards",   "stays",      "other",  "generic",  "safe",     "handler"],
};

/** A plug-in may do anything. Plans would mislabel most plug-ins with `access`, so only their `path` counts, as for `file`. */
const pluginRow: Row = ["host", "guards", "migrates", "other", "generic", "unsafe", "script"];

/** A plug-in's handler is classified like `command_action`. */
const pluginActionRow: Row = builtInRows.command_action;

const nameColumns = ([effect, lockout, restore, purpose, adoption, followUp, repair]: Row) =>
  ({ effect, lockout, restore, purpose, adoption, followUp, repair }) as const;
const builtIn = new Map(
  Object.entries(builtInRows).map(([name, row]) => [`conn3x_${name}`, nameColumns(row)]),
);

/** Returns the row of a resource type, or undefined if it is not a kind, such as `terraform_data`. */
export function findSafety(type: string): ReturnType<typeof nameColumns> | undefined {
  const safety = builtIn.get(type);
  if (safety !== undefined) return safety;
  const kind = kinds.get(type);
  if (kind === undefined) return undefined;
  return nameColumns(kind.role === "action" ? pluginActionRow : pluginRow);
}
