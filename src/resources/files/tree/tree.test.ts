import { describe, expect, test } from "vitest";
import { directoryKey } from "../../../model/created-keys.ts";
import type { PlainObject } from "../../../values/plain-data.ts";
import { withDefaults } from "../../framework/hook-requests.ts";
import { soleOwnership } from "../../framework/ownership.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  checkStep,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { treeKind } from "./tree.ts";

/** `printf 'hello\n' | sha256sum` */
const helloHash = "5891b5b522d5df086d0ff0b110fbd9d21bb4fc7163af34d08286a2e846f6be03";
const files = { css: "directory", "css/a": `file 0644 ${helloHash}` };
const object = (values: PlainObject = {}) =>
  testObject(treeKind, { path: "/srv/site", source: "site", files, ...values });

const parse = (sections: Record<string, string | readonly string[]>) =>
  treeKind.read.query.parse(encodeResponse(sections), [
    treeKind.read.query.subject(withDefaults(treeKind, object())),
  ])[0]!;
/** The modes are `st_mode` in hexadecimal, as `stat -c %f` prints them. */
const withFile = (mode: string, hash: string) =>
  parse({
    real: "/srv/site",
    time: "100",
    group: ["", "entry:41ed:0:0:1:-:./css", `entry:${mode}:0:0:1:-:./css/a`, `${hash}  ./css/a`],
    accounts: ["0:0:root:root"],
  });
const intact = withFile("81a4", helloHash);
const edited = withFile("81a4", "0".repeat(64));

test.each([
  [files["css/a"], intact],
  ["file with different content", edited],
  ["file with mode 0600", withFile("8180", helloHash)],
  ["different file type", withFile("41ed", helloHash)],
])("observes an entry as %j", (entry, found) => {
  expect(found.state === "present" && observeObject(treeKind, object(), found.facts)).toMatchObject({
    files: { css: "directory", "css/a": entry },
  });
});

test("creates the directories before the files", () => {
  expect(buildApplyOperations(treeKind, { object: object(), found: parse({}) })).toMatchObject([
    { purpose: "create the directory /srv/site" },
    { purpose: "create the directory /srv/site/css" },
    { do: "put", path: "/srv/site/css/a", mode: 0o644, content: { localPath: "site/css/a" } },
  ]);
});

test("sends only the files that differ", () => {
  expect(buildApplyOperations(treeKind, { object: object(), found: intact })).toEqual([]);
  expect(buildApplyOperations(treeKind, { object: object(), found: edited })).toMatchObject([
    { do: "put", path: "/srv/site/css/a" },
  ]);
});

test.each([
  [{}, 0],
  [{ owner: "root" }, 1],
  [{ purge: false }, 1],
])("with externally managed files, the edit %j causes %i operations", (edit, count) => {
  const desired = object({ ...edit, files: null, drift: { mode: "warn", ignore: ["files"] } });
  expect(buildApplyOperations(treeKind, { object: desired, found: edited, prior: object() })).toHaveLength(
    count,
  );
});

test("refuses to replace a directory with a file", () => {
  const found = withFile("41ed", helloHash);
  expect(checkStep(treeKind, { object: object(), found })).toMatchObject([{ code: "tree-change-blocked" }]);
  expect(buildApplyOperations(treeKind, { object: object(), found })).toMatchObject([
    { code: "tree-change-blocked" },
  ]);
});

test("deletes the root only if the step created it", () => {
  const entries = { purpose: "remove copied files from /srv/site" };
  const ownership = { ...soleOwnership, kept: [directoryKey("/srv/site")] };
  expect(buildDeleteOperations(treeKind, { prior: object(), found: intact, ownership })).toMatchObject([
    entries,
  ]);
  expect(buildDeleteOperations(treeKind, { prior: object(), found: intact })).toMatchObject([
    entries,
    { purpose: "remove the directory /srv/site" },
  ]);
});

test("builds the next query although the host has listed a name with a NUL character", () => {
  const found = parse({ time: "100", group: ["", "entry:41ed:0:0:1:-:./css\0", ""] });
  const earlier = found.state === "present" ? found.facts : expect.unreachable();
  const query = treeKind.read.query.buildScript(
    [treeKind.read.query.subject(withDefaults(treeKind, object()))],
    false,
    [earlier],
  );
  expect(query.text).not.toContain("\0");
});

describe("the read after a change that has only written files", () => {
  const getFacts = (found: typeof intact) => (found.state === "present" ? found.facts : expect.unreachable());
  const narrow = (values: PlainObject, path = "/srv/site/css/a") =>
    treeKind.read.query.narrow!(treeKind.read.query.subject(withDefaults(treeKind, object(values))), {
      before: getFacts(edited),
      paths: [path],
    });

  test.each([
    ["/srv/site/", "/srv/site/css/a"],
    ["/", "//css/a"],
  ])("covers only those files, their parents and their other spellings below %s", (path, written) => {
    const more = { ...files, "css/A": "link a", "css/b": files["css/a"], js: "directory", l: "link js" };
    expect(narrow({ path, files: more }, written).subject).toEqual([
      expect.any(String),
      false,
      { paths: ["./css", "./css/A", "./css/a"], directories: [".", "./css"], links: [["./css/A", "a"]] },
    ]);
  });

  const withOtherFile = (real: string) =>
    parse({ real, time: "100", group: ["", "entry:81a4:0:0:1:-:./b", `${helloHash}  ./b`] });
  const all = { ...files, b: files["css/a"] };
  const before = { ...files, "css/a": "file with different content" };

  test.each([
    ["keeps the earlier facts of the other paths", "b", withOtherFile("/srv/site"), { ...before, b: all.b }],
    ["discards the earlier facts if the tree has moved", "b", withOtherFile("/srv/moved"), { b: all.b }],
    ["replaces the facts of a written file", "css/a", intact, files],
    ["reports a written file that is missing", "css/a", parse({ real: "/srv/site", time: "100" }), {}],
  ])("%s", (_, name, found, expected) => {
    const facts = narrow({ files: all }, `/srv/site/${name}`).merge(getFacts(found));
    expect(observeObject(treeKind, object({ files: all }), facts).files).toEqual(expected);
  });
});
