import { describe, expect, test } from "vitest";
import { at } from "../../values/path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { DeclaredInstance } from "../claims/model-step.ts";
import { declareInstance } from "../testing/declared-instance.ts";
import { findConflicts } from "./find-conflicts.ts";

const file = (more: PlainObject = {}, after?: readonly string[]) =>
  declareInstance("file", "f", { path: "/srv/x", ...more }, after);
const directory = (more: PlainObject = {}, after?: readonly string[]) =>
  declareInstance("directory", "d", { path: "/srv/x", ...more }, after);
const link = (more: PlainObject = {}, after?: readonly string[]) =>
  declareInstance("link", "l", { path: "/srv/x", target: "/srv/y", ...more }, after);
const line = (more: PlainObject = {}) => declareInstance("line", "t", { path: "/srv/x", line: "x", ...more });
const command = (more: PlainObject = {}) =>
  declareInstance("command", "c", { run: "x", creates: "/srv/x", ...more });

const reporting = (text: string) => ({ detail: expect.stringContaining(text) });

describe("instances that share a path", () => {
  test.each<[string, readonly DeclaredInstance[]]>([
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
      [file(), directory(), declareInstance("directory", "e", { path: "/srv/x" })],
    ],
  ])("conflict in the case of %s", (_, instances) => {
    expect(findConflicts(instances)).toMatchObject([reporting("requires it to be a")]);
  });

  test.each<[string, readonly DeclaredInstance[]]>([
    ["a file and its lines", [file({ content: "x\ny\n" }), line(), line({ line: "y" })]],
    ["a file and a hard link", [file(), link({ kind: "hard" })]],
    [
      "two files with the same content",
      [file({ content: "y" }), declareInstance("file", "g", { path: "/srv/x", content: "y" })],
    ],
    ["a directory and an absent line", [directory(), line({ state: "absent" })]],
    ["a path that a command creates", [command(), file(), command(), directory({ path: "/srv/z" })]],
    [
      "a link before the file that is written through it",
      [link(), file({ follow: true }, ["conn3x_link.l"])],
    ],
    ["a link before a directory that follows it", [link(), directory({ follow: true }, ["conn3x_link.l"])]],
    [
      "a file in a directory",
      [directory({ purge: true, managed: ["/srv/x/f"] }), file({ path: "/srv/x/f" })],
    ],
    ["different hosts", [file(), directory({ ssh: { address: "10.0.0.2" } })]],
    ["different SSH ports", [file(), directory({ ssh: { address: "10.0.0.1", port: 2222 } })]],
    ["a skipped step", [file({ skipped: true }), directory()]],
  ])("do not conflict in the case of %s", (_, instances) => {
    expect(findConflicts(instances)).toEqual([]);
  });

  test("are reported with both addresses, the host and the setting", () => {
    expect(findConflicts([file(), directory()])).toMatchObject([
      {
        severity: "error",
        detail:
          "On 10.0.0.1, conn3x_file.f requires /srv/x to be a file, but conn3x_directory.d requires it to be a directory. The host cannot satisfy both steps. Change the path of one of them, or remove one of them.",
        attribute: at("path"),
      },
    ]);
  });

  test("are reported without the path if it is sensitive", () => {
    const secret = {
      ...directory(),
      marks: [{ path: at("path"), marks: ["sensitive"] }],
    } as unknown as DeclaredInstance;
    const [problem] = findConflicts([file(), secret]);
    expect(problem!.detail).toContain("requires a path to be a file");
    expect(problem!.detail).not.toContain("/srv/x");
  });
});

describe("paths through links", () => {
  const withRealNames = (
    one: DeclaredInstance,
    realNames: NonNullable<DeclaredInstance["realNames"]>,
  ): DeclaredInstance => ({ ...one, realNames });
  const current = declareInstance("link", "current", { path: "/srv/current", target: "v1" });
  const fileIn = (path: string, name = path) => declareInstance("file", name, { path, content: "x" });
  test.each<[string, readonly DeclaredInstance[], string]>([
    [
      "an existing link",
      [
        declareInstance("directory", "d", { path: "/run/x" }),
        withRealNames(declareInstance("file", "f", { path: "/var/run/x" }), { "/var/run/x": "/run/x" }),
      ],
      "requires it to be a",
    ],
    [
      "an existing link between a file and its line",
      [
        declareInstance("file", "f", { path: "/run/x", content: "a" }),
        withRealNames(declareInstance("line", "t", { path: "/var/run/x", line: "b" }), {
          "/var/run/x": "/run/x",
        }),
      ],
      "writes the entire content",
    ],
    [
      "a planned link",
      [current, fileIn("/srv/v1/a"), declareInstance("directory", "d", { path: "/srv/current/a" })],
      "requires it to be a",
    ],
    [
      "a planned link between two files",
      [current, ...["/srv/v1/a", "/srv/current/a"].map((path) => identifiedFile(path))],
      "require different values",
    ],
    [
      "a chain of planned links",
      [
        current,
        declareInstance("link", "up", { path: "/srv/v1/up", target: "../shared" }),
        fileIn("/srv/current/up/a"),
        declareInstance("directory", "d", { path: "/srv/shared/a" }),
      ],
      "requires it to be a",
    ],
    [
      "a planned link into a purged directory",
      [
        current,
        declareInstance("directory", "d", { path: "/srv/v1", purge: true }),
        fileIn("/srv/current/a"),
      ],
      'the setting "purge"',
    ],
  ])("reports a conflict through %s", (_, instances, problem) => {
    expect(findConflicts(instances)).toMatchObject([reporting(problem)]);
  });

  test.each<[string, readonly DeclaredInstance[]]>([
    [
      "a purged directory behind a link and the files that its own circuit manages",
      [
        withRealNames(
          declareInstance("directory", "d", { path: "/var/run/a", purge: true, managed: ["/var/run/a/f"] }),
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
        { ...current, decision: { ...current.decision!, action: "update" } },
        fileIn("/srv/v0/a"),
        withRealNames(declareInstance("directory", "d", { path: "/srv/current/a" }), {
          "/srv/current/a": "/srv/v0/a",
        }),
      ],
    ],
    [
      "a file that follows a link below another link",
      [
        current,
        link({ path: "/srv/current/a" }),
        file({ path: "/srv/current/a", follow: true }, ["conn3x_link.l"]),
      ],
    ],
    [
      "a cycle of links",
      [
        declareInstance("link", "a", { path: "/a", target: "/b" }),
        declareInstance("link", "b", { path: "/b", target: "/a" }),
        fileIn("/a/x"),
      ],
    ],
  ])("reports no conflict for %s", (_, instances) => {
    expect(findConflicts(instances)).toEqual([]);
  });
});

describe("permissions of a path", () => {
  const permissions = (more: PlainObject) =>
    declareInstance("permissions", "p", { id: "/srv/x", path: "/srv/x", ...more });

  test.each<[PlainObject, string | undefined, DeclaredInstance]>([
    [{ mode: "0600" }, "require different values", file({ mode: "0644" })],
    [{ mode: "go-w" }, "require different values", directory({ mode: "0775" })],
    [{ owner: "mail" }, "require different values", file({ owner: "root" })],
    [{ mode: "go-w" }, "require different values", permissions({ mode: "g+w" })],
    [{ mode: "go-w" }, undefined, permissions({ mode: "u-s" })],
    [{ mode: "go-w", owner: "0" }, undefined, file({ mode: "0644", owner: "root" })],
    [{ mode: "0600" }, undefined, file({ owner: "root" })],
    [{ mode: "0600" }, undefined, file({ mode: "0644", drift: { ignore: ["mode"] } })],
    [{ mode: "0600" }, undefined, file({ mode: "0644", path: "/srv/y" })],
    [{ mode: "0600" }, undefined, line()],
  ])("compares the permissions %j with another step: %s (%#)", (settings, problem, other) => {
    expect(findConflicts([other, permissions(settings)])).toMatchObject(problem ? [reporting(problem)] : []);
  });
});

describe("the program of an alternative", () => {
  const alternative = declareInstance("alternatives", "a", { name: "x", path: "/srv/x" });
  const divert = (more: PlainObject = {}) => declareInstance("divert", "v", { path: "/srv/x", ...more });

  test.each<[string, number, readonly DeclaredInstance[]]>([
    ["must be absent", 1, [declareInstance("absent", "n", { path: "/srv/x" })]],
    ["is diverted without being moved", 0, [divert({ rename: false })]],
    ["is diverted and replaced", 0, [divert(), file()]],
  ])("%s: %i conflicts", (_, count, others) => {
    expect(findConflicts([...others, alternative])).toHaveLength(count);
  });
});

function identifiedFile(path: string): DeclaredInstance {
  return declareInstance("file", path, { id: path, path, content: path });
}

const text = "a = 1\nx\n";

describe("a file whose whole content a step writes", () => {
  test.each<[string, readonly DeclaredInstance[]]>([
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
    expect(findConflicts(instances)).toMatchObject([reporting("writes the entire content")]);
  });

  test.each<[string, readonly DeclaredInstance[]]>([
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
    expect(findConflicts(instances)).toEqual([]);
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
    declareInstance("sshd", "s", { name: "one", settings: { MaxAuthTries: "4" }, ...more }),
  ]);
  expect(conflicts.map(({ code }) => code)).toEqual(isRejected ? ["conflicting-claims"] : []);
});
