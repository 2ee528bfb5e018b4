/** Tests that the claims of the kinds reject two steps that need different things of one object, and accept steps that agree (G1). */
import { describe, expect, test } from "vitest";
import { formatId } from "../../resources/framework/instance-id.ts";
import { kinds } from "../../resources/index.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { declareInstance } from "../testing/declared-instance.ts";
import { createConflictCheck, findConflicts } from "./find-conflicts.ts";

type Step = readonly [kind: string, settings: PlainObject];

/** A step, a step that contradicts it, and optionally a similar step that agrees with it. */
type Case = readonly [title: string, first: Step, contradicting: Step, agreeing?: Step];

/** Returns a case for three steps of one kind that have some settings in common. */
const vary = (title: string, kind: string, common: PlainObject, ...rest: readonly PlainObject[]): Case => {
  const [first, contradicting, agreeing] = rest.map((settings): Step => [kind, { ...common, ...settings }]);
  return [title, first!, contradicting!, agreeing ?? first!];
};

const one = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB one";
const two = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgIC two";
const keyFile = "/home/plain/.ssh/authorized_keys";
const unit = { content: "[Service]\nExecStart=/bin/true\n" };
const timer: Step = ["timer", { name: "job", command: "true", interval: "1h" }];
const sysctl: Step = ["sysctl", { name: "net.ipv4.ip_forward", value: "1" }];
const sysctlFile = { path: "/etc/sysctl.d/zz-conn3x.conf" };
const cron: Step = ["cron", { name: "job", schedule: "0 3 * * *", command: "true" }];
const timezone: Step = ["timezone", { name: "Etc/UTC" }];
const hostname: Step = ["hostname", { name: "shop" }];
const mount: Step = ["mount", { path: "/srv/m", source: "tmpfs", type: "tmpfs", options: ["size=1M"] }];
const editor: Step = ["alternatives", { name: "demo", link: "/usr/bin/demo", path: "/usr/bin/true" }];
const absentUser: Step = ["user", { name: "plain", state: "absent" }];

const cases: readonly Case[] = [
  vary(
    "a JSON object and a member that it omits",
    "json_value",
    { path: "/f" },
    { key: ["a"], value: { x: 1 } },
    { key: ["a", "y"], value: 2 },
    { key: ["a", "x"], value: 1 },
  ),
  vary(
    "a TOML scalar and a key below it",
    "toml_value",
    { path: "/f" },
    { key: ["a"], value: 1 },
    { key: ["a", "b"], value: 2 },
  ),
  vary(
    "a line and a pattern that removes it",
    "line",
    { path: "/f" },
    { regexp: "^k", state: "absent" },
    { line: "k=1" },
    { line: "j=1" },
  ),
  [
    "a line and an INI key",
    ["line", { path: "/f", line: "k=1" }],
    ["ini", { path: "/f", key: "k", value: "2" }],
    ["ini", { path: "/f", key: "k", value: "1" }],
  ],
  [
    "the groups of a user and the members of another group",
    ["user", { name: "plain", groups: ["adm"] }],
    ["group", { name: "staff", members: ["plain"] }],
  ],
  [
    "an absent user and a group that lists the user",
    absentUser,
    ["group", { name: "staff", members: ["plain"] }],
  ],
  vary(
    "a grant on all tables and a grant on one",
    "postgresql_grant",
    { role: "r", database: "d" },
    { on: "all_tables", privileges: ["SELECT"] },
    { on: "table", object: "t", privileges: ["SELECT", "INSERT"] },
    { on: "table", object: "t", privileges: ["SELECT"] },
  ),
  vary(
    "the packages of a virtual environment",
    "python_environment",
    { path: "/srv/venv" },
    { packages: ["a", "b"] },
    { packages: ["a"] },
    { packages: ["b", "a"] },
  ),
  vary(
    "the default locale",
    "locale",
    { default: true },
    { name: "en_US.UTF-8" },
    { name: "C.UTF-8" },
    { name: "en_US.utf8" },
  ),
  vary(
    "the URL of a download",
    "download",
    { path: "/srv/d" },
    { url: "https://a.test/1" },
    { url: "https://a.test/2" },
  ),
  vary("the ref of a checkout", "git", { path: "/srv/g", url: "/srv/g.git" }, { ref: "a" }, { ref: "b" }),
  vary(
    "the source of an archive",
    "archive",
    { path: "/srv/app" },
    { host_source: "/srv/a.tar" },
    { host_source: "/srv/b.tar" },
  ),
  vary(
    "the parts of an assembled file",
    "fragments",
    { path: "/srv/f" },
    { parts: { a: "1" } },
    { parts: { a: "2" } },
  ),
  vary(
    "the name in a certificate",
    "certificate",
    { path: "/srv/c.pem", key_path: "/srv/c.key" },
    { common_name: "a" },
    { common_name: "b" },
  ),
  vary("the target of a diversion", "divert", { to: "/srv/to" }, { path: "/srv/a" }, { path: "/srv/b" }),
  vary(
    "the URL of a repository",
    "repository",
    { name: "r", suites: ["s"], components: ["main"], trusted: true },
    { url: "https://a.test" },
    { url: "https://b.test" },
  ),
  vary(
    "the groups of a user",
    "user",
    { name: "a" },
    { groups: ["adm"], append: true },
    { groups: ["staff"] },
    { groups: ["staff"], append: true },
  ),
  [
    "the members of a group and the groups of a user",
    ["group", { name: "adm", members: ["b"] }],
    ["user", { name: "a", groups: ["adm"] }],
    ["user", { name: "b", groups: ["adm"] }],
  ],
  [
    "a file and a later clone into its directory",
    ["file", { path: "/srv/g/f", content: "" }],
    ["git", { path: "/srv/g", url: "/srv/g.git" }],
    ["git", { path: "/srv/g/sub", url: "/srv/g.git" }],
  ],
  [
    "a mode and the mask of an ACL entry",
    ["acl", { path: "/f", entry: "user:a", permissions: "rw" }],
    ["file", { path: "/f", content: "", mode: "0640" }],
    ["file", { path: "/f", content: "", mode: "0660" }],
  ],
  [
    "capabilities and the owner of the file",
    ["capabilities", { path: "/f", capabilities: ["kill"] }],
    ["permissions", { path: "/f", owner: "a" }],
    ["permissions", { path: "/f", owner: "0" }],
  ],
  vary("a UID", "user", { uid: 2000 }, { name: "a" }, { name: "b" }),
  vary("a GID", "group", { gid: 2000 }, { name: "a" }, { name: "b" }),
  vary(
    "an sshd keyword in two files",
    "sshd",
    {},
    { name: "a", settings: { MaxAuthTries: "4" } },
    { name: "b", settings: { maxauthtries: "5" } },
    { name: "b", settings: { MaxAuthTries: "4" } },
  ),
  vary(
    "a limit in two files",
    "limits",
    { domain: "plain" },
    { name: "a", soft: { nproc: "100" } },
    { name: "b", soft: { nproc: "200" } },
    { name: "b", hard: { nproc: "200" } },
  ),
  vary(
    "a port of two containers",
    "container",
    { image: "i" },
    { name: "aa", ports: ["80:80"] },
    { name: "bb", ports: ["80:81"] },
    { name: "bb", ports: ["81:80"] },
  ),
  vary(
    "a kernel parameter with two spellings",
    "sysctl",
    {},
    { name: "net.ipv4.ip_forward", value: "1" },
    { name: "net/ipv4/ip_forward", value: "0" },
  ),
  vary(
    "a kernel parameter in two files",
    "sysctl",
    { name: "net.ipv4.ip_forward" },
    { value: "1" },
    { value: "0", file: "10-a.conf" },
    { value: "1", file: "10-a.conf" },
  ),
  vary(
    "a kernel module with two spellings",
    "kernel_module",
    { live: false },
    { name: "br_netfilter" },
    { name: "br-netfilter", state: "blocked" },
  ),
  vary(
    "two names of one kernel value",
    "sysctl",
    {},
    { name: "net.ipv4.ip_forward", value: "1" },
    { name: "net.ipv4.conf.all.forwarding", value: "0" },
    { name: "net.ipv4.conf.all.forwarding", value: "1" },
  ),
  [
    "the host name and its kernel parameter",
    hostname,
    ["sysctl", { name: "kernel.hostname", value: "other" }],
  ],
  [
    "a swap file and a file",
    ["swap", { path: "/swapfile", size: "16M" }],
    ["file", { path: "/swapfile", content: "" }],
  ],
  vary("the host name", "hostname", {}, { name: "a" }, { name: "b" }),
  vary("the time zone", "timezone", {}, { name: "Etc/UTC" }, { name: "Europe/Berlin" }),
  vary(
    "the version of a package",
    "package",
    {},
    { versions: { jq: "1", tree: "1" } },
    { name: "jq", version: "2" },
  ),
  vary(
    "a package in two lists",
    "package",
    {},
    { names: ["tree", "jq"] },
    { name: "jq", state: "absent" },
    { name: "jq" },
  ),
  vary(
    "a key in an exclusive list",
    "authorized_key",
    { user: "plain" },
    { key: one, exclusive: true },
    { key: two },
  ),
  vary(
    "a key in a longer list",
    "authorized_key",
    { user: "plain" },
    { key: `${one}\n${two}` },
    { key: two, state: "absent" },
    { key: two },
  ),
  [
    "a unit and its service",
    ["systemd_unit", { name: "u.service", ...unit, running: true }],
    ["service", { name: "u", running: false }],
    ["service", { name: "u", enabled: false }],
  ],
  [
    "a unit and its mask",
    ["systemd_unit", { name: "u.service", ...unit }],
    ["service", { name: "u", masked: true }],
  ],
  [
    "a timer and its state",
    timer,
    ["service", { name: "job.timer", enabled: false }],
    ["service", { name: "job.timer", enabled: true }],
  ],
  ["a timer and its service unit", timer, ["systemd_unit", { name: "job.service", ...unit }]],
  [
    "a running service and a link that masks it",
    ["service", { name: "cron", running: true }],
    ["link", { path: "/etc/systemd/system/cron.service", target: "/dev/null" }],
  ],
  [
    "a mount and its unit",
    mount,
    ["service", { name: "srv-m.mount", running: false }],
    ["service", { name: "srv-m.mount", running: true }],
  ],
  [
    "a mount and a line in fstab",
    mount,
    ["line", { path: "/etc/fstab", regexp: "/srv/m", state: "absent" }],
    ["line", { path: "/etc/fstab", line: "# comment" }],
  ],
  ["a mount and all of fstab", mount, ["file", { path: "/etc/fstab", content: "" }]],
  [
    "a kernel parameter and its file",
    sysctl,
    ["file", { ...sysctlFile, content: "vm.swappiness = 1\n" }],
    ["file", { ...sysctlFile, content: "net.ipv4.ip_forward = 1\n" }],
  ],
  [
    "a kernel parameter and a line",
    sysctl,
    ["line", { ...sysctlFile, regexp: "ip_forward", line: "net.ipv4.ip_forward = 0" }],
    ["line", { ...sysctlFile, line: "# comment" }],
  ],
  ["a cron job and its file", cron, ["file", { path: "/etc/cron.d/job", content: "" }]],
  ["a cron job and its absent file", cron, ["absent", { path: "/etc/cron.d/job" }]],
  [
    "the time zone and its link",
    timezone,
    ["link", { path: "/etc/localtime", target: "/usr/share/zoneinfo/Europe/Berlin" }],
    ["link", { path: "/etc/localtime", target: "../usr/share/zoneinfo/Etc/UTC" }],
  ],
  [
    "the time zone and its file",
    timezone,
    ["file", { path: "/etc/timezone", content: "Europe/Berlin\n" }],
    ["file", { path: "/etc/timezone", content: "Etc/UTC\n" }],
  ],
  ["the host name and its file", hostname, ["file", { path: "/etc/hostname", content: "other\n" }]],
  [
    "the default locale and a line",
    ["locale", { name: "C.UTF-8", default: true }],
    ["line", { path: "/etc/default/locale", regexp: "^LANG=", line: "LANG=C", create: true }],
  ],
  [
    "a hosts entry and all of the file",
    ["hosts_entry", { name: "db", addresses: ["192.0.2.1"] }],
    ["file", { path: "/etc/hosts", content: "" }],
  ],
  [
    "an alternative and its link",
    editor,
    ["link", { path: "/usr/bin/demo", target: "/usr/bin/false" }],
    ["link", { path: "/usr/bin/demo", target: "/etc/alternatives/demo" }],
  ],
  ["an alternative and a file", editor, ["file", { path: "/usr/bin/demo", content: "" }]],
  ["a link and a directory", ["directory", { path: "/srv/x" }], ["link", { path: "/srv/x/", target: "y" }]],
  [
    "exclusive keys and a line",
    ["authorized_key", { user: "plain", key: one, exclusive: true }],
    ["line", { path: keyFile, line: two }],
    ["line", { path: keyFile, line: one }],
  ],
  [
    "an absent key and a line",
    ["authorized_key", { user: "plain", key: one, state: "absent" }],
    ["line", { path: keyFile, line: one }],
    ["line", { path: keyFile, line: two }],
  ],
  [
    "a known host and its file",
    ["known_host", { name: "git.test", key: one }],
    ["file", { path: "/etc/ssh/ssh_known_hosts", content: "" }],
  ],
  [
    "a client option and its file",
    ["ssh_config_option", { host: "*", name: "Port", value: "2", path: "/srv/config" }],
    ["file", { path: "/srv/config", content: "" }],
  ],
  [
    "an absent user and the owner of a file",
    absentUser,
    ["file", { path: "/srv/o", content: "", owner: "plain" }],
    ["authorized_key", { user: "plain", key: one, state: "absent" }],
  ],
  [
    "an absent group and a primary group",
    ["group", { name: "staff", state: "absent" }],
    ["user", { name: "a", group: "staff" }],
    ["user", { name: "a", group: "staff", state: "absent" }],
  ],
  [
    "a dropped role and its database",
    ["postgresql_role", { name: "r", state: "absent" }],
    ["postgresql_database", { name: "d", owner: "r" }],
    ["postgresql_database", { name: "d", owner: "r", state: "absent" }],
  ],
  [
    "a dropped account and its grant",
    ["mysql_user", { name: "u", state: "absent" }],
    ["mysql_grant", { user: "u", database: "d", privileges: ["SELECT"] }],
    ["mysql_grant", { user: "u", database: "d", privileges: [] }],
  ],
  [
    "a file system and swap on one device",
    ["filesystem", { device: "/dev/sdx", type: "ext4" }],
    ["swap", { path: "/dev/sdx" }],
  ],
  [
    "a volume group and a file system on one device",
    ["lvm", { name: "vg", devices: ["/dev/sdx"] }],
    ["filesystem", { device: "/dev/sdx", type: "ext4" }],
  ],
];

function declare(name: string, [kind, settings]: Step, predecessors?: readonly string[]) {
  const id = formatId(kinds.get(`conn3x_${kind}`)!, plainObject(declareInstance(kind, name, settings).after));
  return declareInstance(kind, name, { ...settings, id }, predecessors);
}

/** Returns the errors for the whole plan, and for the instances one at a time in both orders. */
function listErrors(firstStep: Step, secondStep: Step) {
  const first = declare("first", firstStep);
  const both = [first, declare("second", secondStep, [first.resource])];
  return [
    findConflicts(both),
    both.flatMap(createConflictCheck()),
    both.toReversed().flatMap(createConflictCheck()),
  ].map((errors) => errors.map(({ detail }) => detail));
}

describe.for(cases)("%s", ([, first, contradicting, agreeing]) => {
  test("names both steps if they contradict each other", () => {
    for (const errors of listErrors(first, contradicting))
      expect(errors).toEqual([expect.stringMatching(/^(?=.*\.first\b)(?=.*\.second\b)/)]);
  });

  if (agreeing !== undefined)
    test("accepts steps that agree", () => {
      expect(listErrors(first, agreeing).flat()).toEqual([]);
    });
});
