import { describe, expect, test } from "vitest";
import { at } from "../../values/path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { DeclaredInstance } from "../claims/model-step.ts";
import { declareInstance } from "../testing/declared-instance.ts";
import { findConflicts } from "./find-conflicts.ts";

const plannedInstance = (kind: string, settings: PlainObject, marks: DeclaredInstance["marks"] = []) => ({
  ...declareInstance(kind, "x", settings),
  marks,
});
const purge = (more: PlainObject = {}) =>
  plannedInstance("directory", { path: "/etc/d/", purge: true, ...more });
const file = (path: string, more: PlainObject = {}) =>
  plannedInstance("file", { path, content: "", owner: "app", ...more });

test("names the managed path that a purge would delete, and suggests a fix", () => {
  expect(findConflicts([purge(), file("/etc/d/sub/f")])).toMatchObject([
    {
      severity: "error",
      detail:
        'On 10.0.0.1, conn3x_file.x requires /etc/d/sub/f, but the setting "purge" of conn3x_directory.x does not allow it there. The host cannot satisfy both steps. Add the path to "keep". Paths are skipped automatically only between the steps of circuits in one directory, and never for a resource block.',
      attribute: at("purge"),
    },
  ]);
});

test("names the managed path that a recursion would change", () => {
  const recursion = plannedInstance("directory", { path: "/etc/d", recurse: true, owner: "root" });
  expect(findConflicts([recursion, file("/etc/d/sub/f")])).toMatchObject([
    {
      detail: expect.stringContaining(
        'conn3x_directory.x and conn3x_file.x require different values for "owner" of /etc/d/sub/f',
      ),
      attribute: at("recurse"),
    },
  ]);
  for (const more of [{ managed: ["/etc/d/sub/f"] }, { keep: ["sub"] }, { recurse: false }]) {
    const spared = plannedInstance("directory", { path: "/etc/d", recurse: true, owner: "root", ...more });
    expect(findConflicts([spared, file("/etc/d/sub/f")])).toEqual([]);
  }
});

describe("reports a purge conflict", () => {
  test.each<[string, readonly DeclaredInstance[]]>([
    ["regardless of the order of the instances", [file("/etc/d/f"), purge()]],
    ["for links", [purge(), plannedInstance("link", { path: "/etc/d/l", target: "/x" })]],
    ["for directories", [purge(), plannedInstance("directory", { path: "/etc/d/e" })]],
    ["for lines", [purge(), plannedInstance("line", { path: "/etc/d/f", line: "x" })]],
    [
      "for a path that a command creates",
      [purge(), plannedInstance("command", { run: "x", creates: "/etc/d/c" })],
    ],
    [
      "if only other paths are exempt",
      [purge({ keep: ["g", "f?"], managed: ["/etc/d/h"] }), file("/etc/d/f")],
    ],
    ["for a file inside a managed directory", [purge({ managed: ["/etc/d/e"] }), file("/etc/d/e/f")]],
    ["only once for each directory", [purge(), file("/etc/d/f"), file("/etc/d/g")]],
    ["if the keep pattern matches only a literal asterisk", [purge({ keep: ["[*]"] }), file("/etc/d/f")]],
  ])("%s", (_, instances) => {
    expect(findConflicts(instances)).toHaveLength(1);
  });
});

describe("reports no purge conflict", () => {
  test.each<[string, readonly DeclaredInstance[]]>([
    ["if purge is false", [purge({ purge: false }), file("/etc/d/f")]],
    [
      "for paths that are not inside the directory",
      [purge(), file("/etc/dd/f"), plannedInstance("directory", { path: "/etc/d" })],
    ],
    ["for a path on another host", [purge(), file("/etc/d/f", { ssh: { address: "10.0.0.2" } })]],
    ["if the compiler has listed the path as managed", [purge({ managed: ["/etc/d//f"] }), file("/etc/d/f")]],
    ["if keep lists the relative path", [purge({ keep: ["f"] }), file("/etc/d/f")]],
    ["if keep lists the absolute path", [purge({ keep: ["/etc/d/f"] }), file("/etc/d/f")]],
    ["if keep lists a parent directory", [purge({ keep: ["sub"] }), file("/etc/d/sub/deep/f")]],
    ["if a keep pattern matches the path", [purge({ keep: ["*.c[ao]nf?"] }), file("/etc/d/sub/a.conf2")]],
    ["if a negated character class matches the path", [purge({ keep: ["[!a]"] }), file("/etc/d/f")]],
    [
      "if keep lists a path inside the managed directory",
      [purge({ keep: ["e/f"] }), plannedInstance("directory", { path: "/etc/d/e" })],
    ],
    ["for a skipped step", [purge(), file("/etc/d/f", { skipped: true })]],
    [
      "for an absent line, which needs no file",
      [purge(), plannedInstance("line", { path: "/etc/d/f", line: "x", state: "absent" })],
    ],
  ])("%s", (_, instances) => {
    expect(findConflicts(instances)).toEqual([]);
  });
});

test("omits a sensitive path from the error", () => {
  const marks = [{ path: at("path"), marks: ["sensitive"] }] as unknown as DeclaredInstance["marks"];
  const [problem] = findConflicts([
    purge(),
    plannedInstance("file", { path: "/etc/d/f", content: "" }, marks),
  ]);
  expect(problem!.detail).toContain("conn3x_file.x requires a path, but");
  expect(problem!.detail).not.toContain("/etc/d");
});
