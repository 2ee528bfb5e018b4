import { describe, expect, test } from "vitest";
import { kinds } from "../../resources/index.ts";
import { at } from "../../values/path.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { findConflicts } from "./conflict-index.ts";
import { findContentConflicts, findPathTypeConflicts, getPathClaims } from "./path-conflicts.ts";
import type { PlannedInstance } from "./planned-instance.ts";

/** Creates an instance of the resource `conn3x_KIND.NAME` that is applied after the resources in `after`. */
function plannedInstance(
  kind: string,
  name: string,
  settings: PlainObject,
  after: readonly string[] = [],
): PlannedInstance {
  const { schema } = kinds.get(`conn3x_${kind}`)!;
  const object = { ssh: { address: "10.0.0.1" }, ...settings };
  const address = `conn3x_${kind}.${name}`;
  return {
    type: { name: `conn3x_${kind}`, schema },
    subject: { address },
    planned: fromPlain(object, schemaType(schema)),
    marks: [],
    loaded: { resource: { address }, allPredecessors: after },
  } as unknown as PlannedInstance;
}
const file = (more: PlainObject = {}, after?: readonly string[]) =>
  plannedInstance("file", "f", { path: "/srv/x", ...more }, after);
const directory = (more: PlainObject = {}, after?: readonly string[]) =>
  plannedInstance("directory", "d", { path: "/srv/x", ...more }, after);
const link = (more: PlainObject = {}, after?: readonly string[]) =>
  plannedInstance("link", "l", { path: "/srv/x", target: "/srv/y", ...more }, after);
const line = (more: PlainObject = {}) => plannedInstance("line", "t", { path: "/srv/x", line: "x", ...more });
const command = (more: PlainObject = {}) =>
  plannedInstance("command", "c", { run: "x", creates: "/srv/x", ...more });

describe("instances that share a path", () => {
  test.each<[string, readonly PlannedInstance[]]>([
    ["a file and a directory", [file(), directory()]],
    ["a directory and a file", [directory(), file()]],
    ["a directory and a line", [directory(), line()]],
    ["a directory and a hard link", [directory(), link({ kind: "hard" })]],
    ["a link that comes after a file", [file(), link({}, ["conn3x_file.f"])]],
    ["a link and a file in no defined order", [link(), file()]],
    ["a link and a directory of two circuits", [link({ kind: "symbolic" }), directory()]],
    ["a link and a file that replaces it", [link(), file({ follow: false }, ["conn3x_link.l"])]],
    ["one path in two spellings", [file({ path: "/srv//x" }), directory({ path: "/srv/x/" })]],
    [
      "three instances, with a single error",
      [file(), directory(), plannedInstance("directory", "e", { path: "/srv/x" })],
    ],
  ])("conflict in the case of %s", (_, instances) => {
    expect(findPathTypeConflicts(instances.flatMap(getPathClaims))).toMatchObject([
      { summary: "Conflicting path types" },
    ]);
  });

  test.each<[string, readonly PlannedInstance[]]>([
    ["a file and its lines", [file(), line(), line({ line: "y" })]],
    ["a file and a hard link", [file(), link({ kind: "hard" })]],
    [
      "two objects of one kind, which another check compares",
      [file(), plannedInstance("file", "g", { path: "/srv/x", content: "y" })],
    ],
    ["a directory and an absent line", [directory(), line({ state: "absent" })]],
    ["a path that a command creates", [command(), file(), command(), directory({ path: "/srv/z" })]],
    [
      "a link before the file that is written through it",
      [link(), file({ follow: true }, ["conn3x_link.l"])],
    ],
    ["a link before a directory that follows it", [link(), directory({ follow: true }, ["conn3x_link.l"])]],
    ["a file in a directory", [directory({ purge: true }), file({ path: "/srv/x/f" })]],
    ["different hosts", [file(), directory({ ssh: { address: "10.0.0.2" } })]],
    ["different SSH ports", [file(), directory({ ssh: { address: "10.0.0.1", port: 2222 } })]],
    ["a skipped step", [file({ skipped: true }), directory()]],
  ])("do not conflict in the case of %s", (_, instances) => {
    expect(findPathTypeConflicts(instances.flatMap(getPathClaims))).toEqual([]);
  });

  test("are reported with both addresses, the host and the setting", () => {
    expect(findPathTypeConflicts([file(), directory()].flatMap(getPathClaims))).toMatchObject([
      {
        severity: "error",
        detail:
          "On 10.0.0.1, conn3x_file.f requires /srv/x to be a file, but conn3x_directory.d requires it to be a directory. Change the path of one of them, or remove one of them.",
        address: "conn3x_directory.d",
        attribute: at("path"),
      },
    ]);
  });

  test("are reported without the path if it is sensitive", () => {
    const secret = {
      ...directory(),
      marks: [{ path: at("path"), marks: ["sensitive"] }],
    } as unknown as PlannedInstance;
    const [problem] = findPathTypeConflicts([file(), secret].flatMap(getPathClaims));
    expect(problem!.detail).toContain("requires a path to be a file");
    expect(problem!.detail).not.toContain("/srv/x");
  });
});

describe("paths through links", () => {
  const withRealNames = (
    one: PlannedInstance,
    realNames: NonNullable<PlannedInstance["realNames"]>,
  ): PlannedInstance => ({ ...one, realNames });
  const current = plannedInstance("link", "current", { path: "/srv/current", target: "v1" });
  const fileIn = (path: string, name = path) => plannedInstance("file", name, { path, content: "x" });
  test.each<[string, readonly PlannedInstance[], string]>([
    [
      "an existing link",
      [
        plannedInstance("directory", "d", { path: "/run/x" }),
        withRealNames(plannedInstance("file", "f", { path: "/var/run/x" }), { "/var/run/x": "/run/x" }),
      ],
      "Conflicting path types",
    ],
    [
      "an existing link between a file and its line",
      [
        plannedInstance("file", "f", { path: "/run/x", content: "a" }),
        withRealNames(plannedInstance("line", "t", { path: "/var/run/x", line: "b" }), {
          "/var/run/x": "/run/x",
        }),
      ],
      "Conflicting file contents",
    ],
    [
      "a planned link",
      [current, fileIn("/srv/v1/a"), plannedInstance("directory", "d", { path: "/srv/current/a" })],
      "Conflicting path types",
    ],
    [
      "a planned link between two files",
      [current, ...["/srv/v1/a", "/srv/current/a"].map((path) => identifiedFile(path))],
      "Object is managed more than once",
    ],
    [
      "a chain of planned links",
      [
        current,
        plannedInstance("link", "up", { path: "/srv/v1/up", target: "../shared" }),
        fileIn("/srv/current/up/a"),
        plannedInstance("directory", "d", { path: "/srv/shared/a" }),
      ],
      "Conflicting path types",
    ],
    [
      "a planned link into a purged directory",
      [
        current,
        plannedInstance("directory", "d", { path: "/srv/v1", purge: true }),
        fileIn("/srv/current/a"),
      ],
      "Purge would delete a managed path",
    ],
  ])("reports a conflict through %s", (_, instances, summary) => {
    expect(findConflicts(instances)).toMatchObject([{ summary }]);
  });

  test.each<[string, readonly PlannedInstance[]]>([
    [
      "a purged directory behind a link and the files that its own circuit manages",
      [
        withRealNames(
          plannedInstance("directory", "d", { path: "/var/run/a", purge: true, managed: ["/var/run/a/f"] }),
          {
            "/var/run/a": "/run/a",
          },
        ),
        withRealNames(fileIn("/var/run/a/f"), { "/var/run/a/f": "/run/a/f" }),
      ],
    ],
    [
      "a link whose target will change",
      [
        { ...current, decision: { action: "update" } },
        fileIn("/srv/v0/a"),
        withRealNames(plannedInstance("directory", "d", { path: "/srv/current/a" }), {
          "/srv/current/a": "/srv/v0/a",
        }),
      ],
    ],
    [
      "a cycle of links",
      [
        plannedInstance("link", "a", { path: "/a", target: "/b" }),
        plannedInstance("link", "b", { path: "/b", target: "/a" }),
        fileIn("/a/x"),
      ],
    ],
  ])("reports no conflict for %s", (_, instances) => {
    expect(findConflicts(instances)).toEqual([]);
  });
});

describe("permissions of a path", () => {
  const permissions = (more: PlainObject) =>
    plannedInstance("permissions", "p", { id: "/srv/x", path: "/srv/x", ...more });

  test.each<[PlainObject, string | undefined, PlannedInstance]>([
    [{ mode: "0600" }, "Conflicting path attributes", file({ mode: "0644" })],
    [{ mode: "go-w" }, "Conflicting path attributes", directory({ mode: "0775" })],
    [{ owner: "mail" }, "Conflicting path attributes", file({ owner: "root" })],
    [{ mode: "go-w" }, "Object is managed more than once", permissions({ mode: "g+w" })],
    [{ mode: "go-w" }, undefined, permissions({ mode: "u-s" })],
    [{ mode: "go-w", owner: "0" }, undefined, file({ mode: "0644", owner: "root" })],
    [{ mode: "0600" }, undefined, file({ owner: "root" })],
    [{ mode: "0600" }, undefined, file({ mode: "0644", drift: { ignore: ["mode"] } })],
    [{ mode: "0600" }, undefined, file({ mode: "0644", path: "/srv/y" })],
    [{ mode: "0600" }, undefined, line()],
  ])("compares the permissions %j with another step: %s (%#)", (settings, summary, other) => {
    expect(findConflicts([other, permissions(settings)])).toMatchObject(summary ? [{ summary }] : []);
  });
});

describe("the program of an alternative", () => {
  const alternative = plannedInstance("alternatives", "a", { name: "x", path: "/srv/x" });
  const divert = (more: PlainObject = {}, after?: readonly string[]) => ({
    ...plannedInstance("divert", "v", { path: "/srv/x", ...more }, after),
    decision: { action: "create" },
  });

  test.each<[string, number, readonly PlannedInstance[]]>([
    ["is diverted", 1, [divert()]],
    ["must be absent", 1, [plannedInstance("absent", "n", { path: "/srv/x" })]],
    ["is diverted without being moved", 0, [divert({ rename: false })]],
    ["is diverted and replaced", 0, [divert(), file()]],
    ["is already diverted", 0, [{ ...divert(), decision: { action: "create", found: "as_wanted" } }]],
    ["is diverted by a step that is updated", 0, [{ ...divert(), decision: { action: "update" } }]],
    [
      "is diverted by a step that becomes enabled",
      1,
      [
        {
          ...divert(),
          decision: { action: "update" },
          existing: { object: divert({ skipped: true }).planned },
        },
      ],
    ],
    ["is diverted before a command", 0, [divert(), command({ creates: null })]],
    ["is diverted after a command", 1, [command({ creates: null }), divert({}, ["conn3x_command.c"])]],
  ])("%s: %i conflicts", (_, count, others) => {
    expect(findConflicts([...others, alternative])).toHaveLength(count);
  });
});

function identifiedFile(path: string): PlannedInstance {
  return plannedInstance("file", path, { id: path, path, content: path });
}

const text = "a = 1\nx\n";

describe("a file whose whole content a step writes", () => {
  test.each<[string, readonly PlannedInstance[]]>([
    ["a line that the content lacks", [file({ content: "a" }), line()]],
    ["a line that is declared before the file", [line(), file({ content: "a" })]],
    [
      "a line that differs from the content",
      [file({ content: text }), line({ regexp: "^a", line: "a = 2" })],
    ],
    ["an absent line that the content contains", [file({ content: text }), line({ state: "absent" })]],
    ["a line that the base64 content lacks", [file({ content_base64: "YQ==" }), line()]],
    ["a line if the content is not known", [file({ source: "/a" }), line()]],
    ["a line that uses another spelling of the path", [file({ content: "a" }), line({ path: "/srv//x" })]],
  ])("conflicts with %s", (_, instances) => {
    expect(findContentConflicts(instances.flatMap(getPathClaims))).toMatchObject([
      { summary: "Conflicting file contents" },
    ]);
  });

  test.each<[string, readonly PlannedInstance[]]>([
    [
      "lines that the content contains",
      [file({ content: text }), line(), line({ regexp: "^a", line: "a = 1" })],
    ],
    [
      "an absent line that the content lacks",
      [file({ content: text }), line({ line: "y", state: "absent" })],
    ],
    [
      "any line if the content is externally managed",
      [file({ content: "a", drift: { ignore: ["content"] } }), line()],
    ],
    ["any line if it is only written once", [file({ content: "a", drift: { mode: "disabled" } }), line()]],
    ["lines on another host", [file({ content: "a" }), line({ ssh: { address: "10.0.0.2" } })]],
    ["lines if no step writes the content", [line(), line({ line: "y" })]],
  ])("does not conflict with %s", (_, instances) => {
    expect(findContentConflicts(instances.flatMap(getPathClaims))).toEqual([]);
  });
});

test.each<[string, string, PlainObject, boolean]>([
  ["00-a.conf", "maxauthtries=7\n", {}, true],
  ["00-a.conf", "MaxAuthTries 4\nMaxAuthTries 7\n", {}, false],
  ["00-a.conf", "Match User kim\nMaxAuthTries 7\n", {}, false],
  ["00-a.conf", "MaxAuthTries 7\n", { match: "User kim" }, false],
  ["00-a.conf.old", "MaxAuthTries 7\n", {}, false],
  ["50-a.conf", "MaxAuthTries 7\n", {}, false],
])("decides whether %s with %j overrides an sshd step with %j: %s", (name, content, more, isRejected) => {
  const conflicts = findConflicts([
    file({ path: `/etc/ssh/sshd_config.d/${name}`, content }),
    plannedInstance("sshd", "s", { name: "one", settings: { MaxAuthTries: "4" }, ...more }),
  ]);
  expect(conflicts.map(({ code }) => code)).toEqual(isRejected ? ["conflicting-claims"] : []);
});
