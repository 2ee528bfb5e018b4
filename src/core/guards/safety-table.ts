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
  /** Whether restoring files undoes a change (rule C24). If not, it `stays`, and older files may not suit a `lasting` one. */
  restore: "restorable" | "stays" | "lasting",
  /** Whether every object of the kind determines who can use a host or a database. */
  purpose: "access" | "other",
  /** Whether an object is too `specific` to be up to date on a host that has never been configured. */
  adoption: "specific" | "generic",
  /** Whether a follow-up query is `unsafe` with untrusted settings, or contacts a server only for `optional` warnings. */
  followUp: "safe" | "unsafe" | "optional",
];

// biome-ignore format: The columns are aligned.
const builtInRows: Readonly<Record<BuiltInKindName, Row>> = {
  file:                ["files",  "guards",   "restorable", "other",  "specific", "safe"],
  directory:           ["files",  "guards",   "stays",      "other",  "generic",  "safe"],
  link:                ["files",  "guards",   "restorable", "other",  "generic",  "safe"],
  tree:                ["files",  "guards",   "restorable", "other",  "specific", "safe"],
  fragments:           ["files",  "guards",   "restorable", "other",  "specific", "safe"],
  permissions:         ["files",  "guards",   "restorable", "other",  "generic",  "safe"],
  absent:              ["files",  "guards",   "restorable", "other",  "generic",  "safe"],
  line:                ["files",  "guards",   "restorable", "other",  "generic",  "safe"],
  block:               ["files",  "guards",   "restorable", "other",  "specific", "safe"],
  replace:             ["files",  "guards",   "restorable", "other",  "generic",  "safe"],
  ini:                 ["files",  "guards",   "restorable", "other",  "generic",  "safe"],
  json_value:          ["files",  "guards",   "restorable", "other",  "generic",  "safe"],
  yaml_value:          ["files",  "guards",   "restorable", "other",  "generic",  "safe"],
  toml_value:          ["files",  "guards",   "restorable", "other",  "generic",  "safe"],
  hosts_entry:         ["host",   "guards",   "restorable", "other",  "generic",  "safe"],
  limits:              ["files",  "guards",   "restorable", "other",  "generic",  "safe"],
  package:             ["host",   "guards",   "lasting",    "other",  "generic",  "safe"],
  package_upgrade:     ["host",   "guards",   "lasting",    "other",  "generic",  "safe"],
  repository:          ["host",   "guards",   "stays",      "other",  "specific", "optional"],
  debconf:             ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  alternatives:        ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  divert:              ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  flatpak:             ["host",   "guards",   "lasting",    "other",  "generic",  "safe"],
  snap:                ["host",   "guards",   "lasting",    "other",  "generic",  "safe"],
  python_environment:  ["host",   "guards",   "lasting",    "other",  "specific", "safe"],
  download:            ["host",   "guards",   "restorable", "other",  "specific", "safe"],
  archive:             ["host",   "guards",   "lasting",    "other",  "specific", "safe"],
  git:                 ["host",   "guards",   "lasting",    "other",  "specific", "unsafe"],
  release_directory:   ["host",   "guards",   "stays",      "other",  "specific", "safe"],
  release_retention:   ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  service:             ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  systemd_unit:        ["host",   "guards",   "restorable", "other",  "specific", "safe"],
  timer:               ["host",   "guards",   "restorable", "other",  "specific", "safe"],
  cron:                ["host",   "guards",   "stays",      "other",  "specific", "safe"],
  sysctl:              ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  kernel_module:       ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  hostname:            ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  timezone:            ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  locale:              ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  selinux:             ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  apparmor_profile:    ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  mount:               ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  swap:                ["host",   "own",      "stays",      "other",  "generic",  "safe"],
  filesystem:          ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  lvm:                 ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  user:                ["host",   "own",      "stays",      "access", "generic",  "safe"],
  group:               ["host",   "own",      "stays",      "access", "generic",  "safe"],
  authorized_key:      ["files",  "own",      "stays",      "access", "generic",  "safe"],
  sudoers:             ["host",   "own",      "stays",      "access", "generic",  "unsafe"],
  sshd:                ["host",   "rollback", "stays",      "access", "generic",  "unsafe"],
  ssh_config_option:   ["host",   "guards",   "stays",      "other",  "generic",  "unsafe"],
  known_host:          ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  firewall_rule:       ["host",   "resumes",  "stays",      "access", "generic",  "safe"],
  firewall_rules:      ["host",   "resumes",  "stays",      "access", "generic",  "safe"],
  acl:                 ["files",  "guards",   "restorable", "access", "generic",  "safe"],
  capabilities:        ["host",   "guards",   "stays",      "access", "generic",  "safe"],
  certificate:         ["host",   "guards",   "restorable", "other",  "specific", "safe"],
  postgresql_database: ["host",   "guards",   "lasting",    "other",  "specific", "safe"],
  postgresql_role:     ["host",   "guards",   "lasting",    "access", "generic",  "safe"],
  postgresql_grant:    ["host",   "guards",   "lasting",    "access", "generic",  "safe"],
  mysql_database:      ["host",   "guards",   "lasting",    "other",  "specific", "safe"],
  mysql_user:          ["host",   "guards",   "lasting",    "access", "generic",  "safe"],
  mysql_grant:         ["host",   "guards",   "lasting",    "access", "generic",  "safe"],
  container:           ["host",   "guards",   "lasting",    "other",  "specific", "safe"],
  container_network:   ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  container_volume:    ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  compose:             ["host",   "guards",   "lasting",    "other",  "specific", "unsafe"],
  command:             ["host",   "own",      "lasting",    "other",  "generic",  "safe"],
  custom:              ["host",   "guards",   "lasting",    "other",  "generic",  "safe"],
  custom_facts:        ["checks", "guards",   "stays",      "other",  "generic",  "safe"],
  http_request:        ["host",   "guards",   "stays",      "other",  "specific", "safe"],
  ansible:             ["host",   "own",      "lasting",    "other",  "generic",  "safe"],
  stat:                ["reads",  "guards",   "stays",      "other",  "generic",  "safe"],
  find:                ["reads",  "guards",   "stays",      "other",  "generic",  "safe"],
  getent:              ["reads",  "guards",   "stays",      "other",  "generic",  "safe"],
  read_file:           ["reads",  "guards",   "stays",      "other",  "generic",  "safe"],
  query:               ["reads",  "guards",   "stays",      "other",  "generic",  "safe"],
  facts:               ["checks", "guards",   "stays",      "other",  "generic",  "safe"],
  assert:              ["checks", "guards",   "stays",      "other",  "generic",  "safe"],
  wait_for:            ["waits",  "guards",   "stays",      "other",  "generic",  "safe"],
  reboot:              ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  service_action:      ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  command_action:      ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
  wait_for_action:     ["waits",  "guards",   "stays",      "other",  "generic",  "safe"],
  maintenance_action:  ["host",   "guards",   "stays",      "other",  "generic",  "safe"],
};

/** A plug-in may do anything. Plans would mislabel most plug-ins with `access`, so only their `path` counts, as for `file`. */
const pluginRow: Row = ["host", "guards", "lasting", "other", "generic", "unsafe"];

/** A plug-in's handler is classified like `command_action`. Otherwise, its run would prevent the restore of other handlers' files. */
const pluginActionRow: Row = builtInRows.command_action;

const nameColumns = ([effect, lockout, restore, purpose, adoption, followUp]: Row) =>
  ({ effect, lockout, restore, purpose, adoption, followUp }) as const;
const builtIn = new Map(
  Object.entries(builtInRows).map(([name, row]) => [`conn3x_${name}`, nameColumns(row)]),
);

/** Returns the row of a resource type, or undefined if it is not a kind, such as `terraform_data`. */
export const findSafety = (type: string) =>
  builtIn.get(type) ??
  (kinds.has(type)
    ? nameColumns(kinds.get(type)!.role === "action" ? pluginActionRow : pluginRow)
    : undefined);
