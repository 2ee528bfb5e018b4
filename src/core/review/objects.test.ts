import { describe, expect, test } from "vitest";
import { at } from "../../values/path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { DeclaredInstance } from "../claims/model-step.ts";
import { declareInstance } from "../testing/declared-instance.ts";
import { findConflicts } from "./find-conflicts.ts";

const line = (address: string, text: string) =>
  declareInstance("line", address, { id: `/etc/hosts:${text}`, path: "/etc/hosts", line: text });
const file = (address: string, content: string, more: PlainObject = {}) =>
  declareInstance("file", address, { id: "/a", path: "/a", content, ...more });

describe("findConflicts", () => {
  test.each([
    ["one file with two contents", [file("a", "x"), file("b", "y")], 1],
    [
      "two time zones",
      ["UTC", "CET"].map((name) => declareInstance("timezone", name, { id: "timezone", name })),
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
        declareInstance("service", name, { id: name, name, running: i === 0 }),
      ),
      1,
    ],
    [
      "a service and its socket",
      ["ssh", "ssh.socket"].map((name, i) =>
        declareInstance("service", name, { id: name, name, running: i === 0 }),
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
        declareInstance("line", text, {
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
        declareInstance("command", "a", { id: "command", run: "x" }),
        declareInstance("command", "b", { id: "command", run: "y" }),
      ],
      0,
    ],
  ] as const)("counts the conflicts for %s", (_, instances, count) => {
    expect(findConflicts(instances)).toHaveLength(count);
  });
});

/** Returns an instance with the canonical names that its host would report. */
const withRealNames = (
  instance: DeclaredInstance,
  realNames: NonNullable<DeclaredInstance["realNames"]>,
): DeclaredInstance => ({
  ...instance,
  realNames,
});
const service = (name: string, more: PlainObject) =>
  declareInstance("service", name, { id: name, name, ...more });
const packages = (address: string, more: PlainObject) => declareInstance("package", address, more);
const fileAt = (path: string, content: string) => file(path, content, { id: path, path });

describe("one object under two names", () => {
  const dbus = { messagebus: "dbus.service", "messagebus.service": "dbus.service" };
  test.each<[string, readonly DeclaredInstance[], string]>([
    [
      "a unit and its alias",
      [service("dbus", { running: true }), withRealNames(service("messagebus", { running: false }), dbus)],
      'conn3x_service.dbus and conn3x_service.messagebus require different values for "running" of unit dbus',
    ],
    [
      "an alias in two spellings",
      [
        withRealNames(service("messagebus.service", { enabled: true }), dbus),
        withRealNames(service("messagebus", { enabled: false }), dbus),
      ],
      '"enabled" of unit dbus',
    ],
    [
      "a file below a link to its directory",
      [fileAt("/run/x", "a"), withRealNames(fileAt("/var/run/x", "b"), { "/var/run/x": "/run/x" })],
      "/var/run/x (the same path as /run/x on this host)",
    ],
    [
      "a line of one file",
      ["/lib/x", "/usr/lib/x"].map((path) =>
        withRealNames(declareInstance("line", path, { id: `${path}:^a`, path, regexp: "^a", line: path }), {
          "/lib/x": "/usr/lib/x",
        }),
      ),
      'different values for "line"',
    ],
    [
      "a package with the architecture of its host",
      [
        packages("a", { id: "vim", name: "vim" }),
        withRealNames(packages("b", { id: "vim:amd64", name: "vim:amd64", state: "absent" }), {
          "vim:amd64": "vim",
        }),
      ],
      "requires package vim, but",
    ],
    [
      "a package and a list that contains it",
      [
        packages("a", { id: "git, vim", names: ["git", "vim"] }),
        packages("b", { id: "vim", name: "vim", state: "absent" }),
      ],
      "requires package vim, but conn3x_package.b removes it",
    ],
    [
      "two lists that require different states for one package",
      [
        packages("a", { id: "git, vim", names: ["git", "vim"] }),
        packages("b", { id: "nano, vim", names: ["nano", "vim"], state: "purged" }),
      ],
      "requires package vim, but",
    ],
    [
      "a third instance that conflicts only with the second",
      [
        service("ssh", { enabled: true }),
        service("ssh.service", { running: true }),
        service("ssh", { running: false }),
      ],
      'different values for "running"',
    ],
  ])("reports a conflict for %s", (_, instances, text) => {
    expect(findConflicts(instances)).toMatchObject([{ summary: "Steps contradict each other" }]);
    expect(findConflicts(instances)[0]!.detail).toContain(text);
  });

  test.each<[string, readonly DeclaredInstance[]]>([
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
    expect(findConflicts(instances)).toEqual([]);
  });
});

test("omits a sensitive path from the error", () => {
  const hidden = { ...file("b", "y"), marks: [{ path: at("path"), marks: new Set(["sensitive"] as const) }] };
  const [conflict] = findConflicts([file("a", "x"), hidden]);
  expect(conflict!.detail).toContain(
    'conn3x_file.a and conn3x_file.b require different values for "content" of a path',
  );
  expect(conflict!.detail).not.toContain("/a");
});
