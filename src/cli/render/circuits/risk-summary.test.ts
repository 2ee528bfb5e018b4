import { expect, test } from "vitest";
import type { PlannedChange } from "../../../engine/index.ts";
import { boolValue } from "../../../values/value.ts";
import { renderPlan } from "../plan.ts";
import { plainStyle } from "../report.ts";
import { type ChangeOptions, change, plan } from "../testing/plan-builders.ts";

type Settings = NonNullable<ChangeOptions["after"]>;

const create = (member: string, kind: string, after: Settings, besides: readonly string[] = []) =>
  change({ member, kind, after, decision: { action: "create", besides } });
const update = (kind: string, before: Settings, edits: Settings) =>
  change({ member: kind, kind, before, after: { ...before, ...edits }, decision: { action: "update" } });
const render = (changes: readonly PlannedChange[]) =>
  renderPlan(plan(changes), { ...plainStyle, format: "circuits" });

const routine = [
  create("long", "file", { path: "/a", content: "line\n".repeat(40) }),
  create("reload", "service_action", { name: "nginx", action: "reload" }),
];
const risky = [
  change({
    member: "data",
    kind: "mysql_database",
    before: { name: "shop", on_remove: "delete" },
    decision: { action: "delete" },
  }),
  create("mail", "package", { name: "postfix" }, ["removes exim4 4", "installs ssl-cert 1"]),
  create("boot", "reboot", {}),
  create("restart", "service_action", { name: "shop", action: "restart" }),
  update("service", { name: "cron", running: boolValue(true) }, { running: boolValue(false) }),
  update("file", { path: "/etc/sudoers.d/a", content: "# a\n" }, { content: "# a\neve ALL=ALL\n" }),
  create("migrate", "command", { run: "bin/migrate" }),
  change({
    member: "bob",
    kind: "user",
    before: { name: "bob" },
    decision: { action: "delete", keeps: "there_before" },
  }),
];

test("repeats the risky changes of a long plan above the summary line", () => {
  expect(render([...risky, ...routine])).toContain(`

Commands:
  ! migrate  command bin/migrate  on web1
Restarts and stops:
  ! service shop restart  on web1
  ~ service cron  on web1: ~ running true -> false
Access that stays in effect but is no longer managed:
    user bob  on web1
Changes of access:
  ~ file /etc/sudoers.d/a  on web1: + eve ALL=ALL
Reboots:
  ! reboot  on web1
Deletions:
  - mysql_database shop  on web1: all data in the database is deleted
  + package postfix  on web1: removes exim4 4

Plan: `);
});

test("repeats nothing in a short plan, or in a long plan of routine changes", () => {
  for (const changes of [risky.slice(0, 4), routine]) expect(render(changes)).not.toMatch(/^\S.*:$/m);
});

test.each([
  ["allow 5432/tcp from anywhere  on web1\n", create("db", "firewall_rule", { port: "5432" })],
  ["will reboot the host\n", create("boot", "reboot", {})],
  ["command bin/up (and 1 more line)", create("up", "command", { run: "# why\nbin/up" })],
  ["  but keeps /home/a\n", create("a", "user", { name: "a" }, ["keeps /home/a"])],
  [
    "on web1: review the details of sudo\n",
    create("sudo", "file", { path: "/etc/sudoers.d/a", content: "eve ALL=ALL\n".repeat(20) }),
  ],
  [
    "service nginx  on web1: is stopped and disabled\n",
    change({ kind: "service", before: { name: "nginx" }, decision: { action: "delete" } }),
  ],
])("states %j in a long plan", (text, planned) => {
  expect(render([planned, ...routine])).toContain(text);
});
