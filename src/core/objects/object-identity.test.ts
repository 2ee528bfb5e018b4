import { describe, expect, test } from "vitest";
import { kinds } from "../../resources/index.ts";
import { at } from "../../values/path.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { findObjectConflicts } from "./object-identity.ts";
import type { PlannedInstance } from "./planned-instance.ts";

function plannedInstance(kind: string, address: string, settings: PlainObject): PlannedInstance {
  const { schema } = kinds.get(`conn3x_${kind}`)!;
  const object = fromPlain({ ssh: { address: "10.0.0.1" }, ...settings }, schemaType(schema));
  return {
    type: { name: `conn3x_${kind}`, schema },
    subject: { address },
    planned: object,
    marks: [],
  } as unknown as PlannedInstance;
}

const line = (address: string, text: string) =>
  plannedInstance("line", address, { id: `/etc/hosts:${text}`, path: "/etc/hosts", line: text });
const file = (address: string, content: string, more: PlainObject = {}) =>
  plannedInstance("file", address, { id: "/a", path: "/a", content, ...more });

describe("findObjectConflicts", () => {
  test.each([
    ["one file with two contents", [file("a", "x"), file("b", "y")], 1],
    [
      "two time zones",
      ["UTC", "CET"].map((name) => plannedInstance("timezone", name, { id: "timezone", name })),
      1,
    ],
    ["one file that is declared twice with the same content", [file("a", "x"), file("b", "x")], 0],
    [
      "one file in two spellings of its path",
      ["/a/b", "/a//b", "/a/b/"].map((path, i) => file(`f${i}`, String(i), { id: path, path })),
      1,
    ],
    [
      "one unit in two spellings",
      ["ssh", "ssh.service"].map((name, i) =>
        plannedInstance("service", name, { id: name, name, running: i === 0 }),
      ),
      1,
    ],
    [
      "a service and its socket",
      ["ssh", "ssh.socket"].map((name, i) =>
        plannedInstance("service", name, { id: name, name, running: i === 0 }),
      ),
      0,
    ],
    [
      "one path on two SSH ports",
      [file("a", "x"), file("b", "y", { ssh: { address: "10.0.0.1", port: 2222 } })],
      0,
    ],
    [
      "one path, with the default port set explicitly once",
      [file("a", "x"), file("b", "y", { ssh: { address: "10.0.0.1", port: 22 } })],
      1,
    ],
    [
      "one path at one address of two private networks",
      ["gate1", "gate2"].map((gate) =>
        file(gate, gate, { ssh: { address: "10.0.0.1", bastion: [{ address: gate }] } }),
      ),
      0,
    ],
    [
      "one path through one bastion with two different users",
      ["ann", "bob"].map((user) =>
        file(user, user, { ssh: { address: "10.0.0.1", bastion: [{ address: "gate", user }] } }),
      ),
      1,
    ],
    ["two lines of one file", [line("a", "10.0.0.2 db"), line("b", "10.0.0.3 cache")], 0],
    [
      "two lines that replace the same line",
      ["Port 22", "Port 2222"].map((text) =>
        plannedInstance("line", text, {
          id: "/etc/ssh/sshd_config:^Port",
          path: "/etc/ssh/sshd_config",
          line: text,
        }),
      ),
      1,
    ],
    ["a skipped instance", [file("a", "x"), file("b", "y", { skipped: true })], 0],
    [
      "two commands",
      [
        plannedInstance("command", "a", { id: "command", run: "x" }),
        plannedInstance("command", "b", { id: "command", run: "y" }),
      ],
      0,
    ],
  ] as const)("counts the conflicts for %s", (_, instances, count) => {
    expect(findObjectConflicts(instances)).toHaveLength(count);
  });
});

/** Returns an instance with the canonical names that its host would report. */
const withRealNames = (
  instance: PlannedInstance,
  realNames: NonNullable<PlannedInstance["realNames"]>,
): PlannedInstance => ({
  ...instance,
  realNames,
});
const service = (name: string, more: PlainObject) =>
  plannedInstance("service", name, { id: name, name, ...more });
const packages = (address: string, more: PlainObject) => plannedInstance("package", address, more);
const fileAt = (path: string, content: string) => file(path, content, { id: path, path });

describe("one object under two names", () => {
  const dbus = { messagebus: "dbus.service", "messagebus.service": "dbus.service" };
  test.each<[string, readonly PlannedInstance[], string]>([
    [
      "a unit and its alias",
      [service("dbus", { running: true }), withRealNames(service("messagebus", { running: false }), dbus)],
      "dbus and messagebus both manage dbus and messagebus, which are the same object, on 10.0.0.1 with different values for running",
    ],
    [
      "an alias in two spellings",
      [
        withRealNames(service("messagebus.service", { enabled: true }), dbus),
        withRealNames(service("messagebus", { enabled: false }), dbus),
      ],
      "both manage messagebus on 10.0.0.1 with different values for enabled",
    ],
    [
      "a file below a link to its directory",
      [fileAt("/run/x", "a"), withRealNames(fileAt("/var/run/x", "b"), { "/var/run/x": "/run/x" })],
      "both manage /run/x and /var/run/x, which are the same object,",
    ],
    [
      "a line of one file",
      ["/lib/x", "/usr/lib/x"].map((path) =>
        withRealNames(plannedInstance("line", path, { id: `${path}:^a`, path, regexp: "^a", line: path }), {
          "/lib/x": "/usr/lib/x",
        }),
      ),
      "with different values for line",
    ],
    [
      "a package with the architecture of its host",
      [
        packages("a", { id: "vim", name: "vim" }),
        withRealNames(packages("b", { id: "vim:amd64", name: "vim:amd64", state: "absent" }), {
          "vim:amd64": "vim",
        }),
      ],
      "with different values for state",
    ],
    [
      "a package and a list that contains it",
      [
        packages("a", { id: "git, vim", names: ["git", "vim"] }),
        packages("b", { id: "vim", name: "vim", state: "absent" }),
      ],
      "both manage vim on 10.0.0.1 with different values for state",
    ],
    [
      "two lists that require different states for one package",
      [
        packages("a", { id: "git, vim", names: ["git", "vim"] }),
        packages("b", { id: "nano, vim", names: ["nano", "vim"], state: "purged" }),
      ],
      "both manage vim on",
    ],
    [
      "a third instance that conflicts only with the second",
      [
        service("ssh", { enabled: true }),
        service("ssh.service", { running: true }),
        service("ssh", { running: false }),
      ],
      "with different values for running",
    ],
  ])("reports a conflict for %s", (_, instances, text) => {
    expect(findObjectConflicts(instances)).toMatchObject([{ summary: "Object is managed more than once" }]);
    expect(findObjectConflicts(instances)[0]!.detail).toContain(text);
  });

  test.each<[string, readonly PlannedInstance[]]>([
    [
      "settings that do not overlap",
      [service("dbus", { running: true }), withRealNames(service("messagebus", { enabled: true }), dbus)],
    ],
    [
      "lists that share a package",
      [
        packages("a", { id: "git, vim", names: ["git", "vim"] }),
        packages("b", { id: "nano, vim", names: ["nano", "vim"] }),
      ],
    ],
    [
      "equivalent spellings of a value",
      [
        fileAt("/a", "x"),
        file("b", "x", { mode: "0644" }),
        file("c", "x", { mode: "644", owner: "root" }),
        file("d", "x", { owner: "0" }),
      ],
    ],
    [
      "a version that matches a pattern",
      ["1.0", "1.*"].map((version) => packages(version, { id: "vim", name: "vim", version })),
    ],
    [
      "externally managed settings",
      [
        file("a", "x", { mode: "0600" }),
        file("b", "x", { mode: "0644", drift: { ignore: ["mode"] } }),
        file("c", "x", { mode: "0640", drift: { mode: "warn" } }),
        file("d", "y", { drift: { mode: "disabled" } }),
      ],
    ],
    [
      "a setting that only one instance enforces",
      [
        { ...service("ssh", { running: true, enabled: true }), wanted: new Set(["running", "enabled"]) },
        { ...service("ssh", { running: false, enabled: true }), wanted: new Set(["enabled"]) },
      ],
    ],
  ])("reports no conflict for %s", (_, instances) => {
    expect(findObjectConflicts(instances)).toEqual([]);
  });
});

test("omits a sensitive path from the error", () => {
  const hidden = { ...file("b", "y"), marks: [{ path: at("path"), marks: new Set(["sensitive"] as const) }] };
  const [conflict] = findObjectConflicts([file("a", "x"), hidden]);
  expect(conflict!.detail).toContain("a and b both manage the same object on");
  expect(conflict!.detail).not.toContain("/a");
});
