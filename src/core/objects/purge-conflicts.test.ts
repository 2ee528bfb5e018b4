import { describe, expect, test } from "vitest";
import { kinds } from "../../resources/index.ts";
import { at } from "../../values/path.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { getPathClaims } from "./path-conflicts.ts";
import type { PlannedInstance } from "./planned-instance.ts";
import { findPurgeConflicts } from "./purge-conflicts.ts";

function plannedInstance(
  kind: string,
  settings: PlainObject,
  marks: PlannedInstance["marks"] = [],
): PlannedInstance {
  const { schema } = kinds.get(`conn3x_${kind}`)!;
  const address = `conn3x_${kind}.x`;
  return {
    type: { name: `conn3x_${kind}`, schema },
    subject: { address },
    planned: fromPlain({ ssh: { address: "10.0.0.1" }, ...settings }, schemaType(schema)),
    marks,
    loaded: { resource: { address }, allPredecessors: [] },
  } as unknown as PlannedInstance;
}
const purge = (more: PlainObject = {}) =>
  plannedInstance("directory", { path: "/etc/d/", purge: true, ...more });
const file = (path: string, more: PlainObject = {}) =>
  plannedInstance("file", { path, content: "", ...more });

test("names the managed path that a purge would delete, and suggests a fix", () => {
  expect(findPurgeConflicts([purge(), file("/etc/d/sub/f")].flatMap(getPathClaims))).toMatchObject([
    {
      severity: "error",
      summary: "Purge would delete a managed path",
      detail:
        'On 10.0.0.1, conn3x_directory.x purges unmanaged files from /etc/d and would delete /etc/d/sub/f, which conn3x_file.x manages. Paths that are managed by a module or a resource block are not excluded automatically. Add "sub/f" to keep.',
      address: "conn3x_directory.x",
      attribute: at("purge"),
    },
  ]);
});

test("names the managed path that a recursion would change", () => {
  const recursion = plannedInstance("directory", { path: "/etc/d", recurse: true, owner: "root" });
  expect(findPurgeConflicts([recursion, file("/etc/d/sub/f")].flatMap(getPathClaims))).toMatchObject([
    {
      summary: "Recursion would change a managed path",
      detail: expect.stringContaining(
        "conn3x_directory.x recursively sets the owner, group or mode in /etc/d and would change /etc/d/sub/f, which conn3x_file.x manages",
      ),
      attribute: at("recurse"),
    },
  ]);
  for (const more of [{ managed: ["/etc/d/sub/f"] }, { keep: ["sub"] }, { recurse: false }]) {
    const spared = plannedInstance("directory", { path: "/etc/d", recurse: true, owner: "root", ...more });
    expect(findPurgeConflicts([spared, file("/etc/d/sub/f")].flatMap(getPathClaims))).toEqual([]);
  }
});

describe("reports a purge conflict", () => {
  test.each<[string, readonly PlannedInstance[]]>([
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
    expect(findPurgeConflicts(instances.flatMap(getPathClaims))).toHaveLength(1);
  });
});

describe("reports no purge conflict", () => {
  test.each<[string, readonly PlannedInstance[]]>([
    ["if purge is false", [purge({ purge: false }), file("/etc/d/f")]],
    [
      "for paths that are not inside the directory",
      [purge(), file("/etc/dd/f"), file("/etc/d", { content: "x" })],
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
    expect(findPurgeConflicts(instances.flatMap(getPathClaims))).toEqual([]);
  });
});

test("omits a sensitive path from the error", () => {
  const marks = [{ path: at("path"), marks: ["sensitive"] }] as unknown as PlannedInstance["marks"];
  const [problem] = findPurgeConflicts(
    [purge(), plannedInstance("file", { path: "/etc/d/f", content: "" }, marks)].flatMap(getPathClaims),
  );
  expect(problem!.detail).toContain("would delete a path, which conn3x_file.x manages");
  expect(problem!.detail).not.toContain("/etc/d");
});
