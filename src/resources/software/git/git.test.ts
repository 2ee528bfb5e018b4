/** The status lines follow git-status(1), "Porcelain Format Version 2". */
import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../framework/step-lifecycle.ts";
import { asRemoval, scriptContaining, withHostOutput } from "../shared/host-output.test-helper.ts";
import { gitKind } from "./git.ts";

const url = "https://example.com/shop.git";
const commit = "a".repeat(40);
const applied = { path: "/srv/shop", url, commit, branch: "main", modified: [] };
const edit = `1 .M N... 100644 100644 100644 ${commit} ${commit} app.py`;
const missingSubmodule = `-${commit} vendor`;

const checkout = (...entries: string[]) =>
  withHostOutput(
    gitKind,
    encodeResponse({
      status: [`# branch.oid ${commit}`, "# branch.head main", ...entries, `# url ${url}`, "# end"],
      "program git": "",
    }),
  );

test.each<[string, string[], PlainObject, string[]]>([
  ["no drift in a clean checkout", [], {}, []],
  ["an edited file", [edit], {}, ["app.py"]],
  ["no drift for edits if local_changes is keep", [edit], { local_changes: "keep" }, []],
  ["a missing submodule", [missingSubmodule], {}, ["vendor"]],
  ["no submodules if they are disabled", [missingSubmodule], { submodules: false }, []],
])("reports %s", (_, entries, settings, modified) => {
  expect(checkout(...entries).observe({ ...applied, ...settings })).toMatchObject({
    url,
    commit,
    branch: "main",
    modified,
  });
});

test.each<[string, string[], PlainObject, object[]]>([
  ["leaves an up-to-date checkout alone", [], {}, []],
  [
    "checks out the planned commit",
    [],
    { commit: "b".repeat(40) },
    [scriptContaining(`commit=${"b".repeat(40)}`)],
  ],
  [
    "discards edits if local_changes is discard",
    [edit],
    { local_changes: "discard" },
    [scriptContaining("discard=--force")],
  ],
  ["leaves externally managed content alone", [edit], { commit: null, branch: null, modified: null }, []],
])("%s", (_, entries, settings, operations) => {
  const host = checkout(...entries);
  const { object: prior } = host.read(applied);
  expect(buildApplyOperations(gitKind, { ...host.read({ ...applied, ...settings }), prior })).toMatchObject(
    operations,
  );
});

test("refuses a directory that contains other files", () => {
  const host = withHostOutput(gitKind, encodeResponse({ occupied: "", "program git": "" }));
  expect(buildApplyOperations(gitKind, host.read(applied))).toMatchObject([
    { do: "refuse", code: "path-type-conflict" },
  ]);
  expect(buildDeleteOperations(gitKind, asRemoval(host.read(applied)))).toEqual([]);
});

test("checks for local data before a deletion, unless on_remove is delete", () => {
  const check = [scriptContaining("c3x_has_no_local_files")];
  expect(buildDeleteOperations(gitKind, asRemoval(checkout().read(applied)))).toMatchObject(check);
  const forced = buildDeleteOperations(
    gitKind,
    asRemoval(checkout().read({ ...applied, on_remove: "delete" })),
  );
  expect(forced).toMatchObject([{ do: "script" }]);
  expect(forced).not.toMatchObject(check);
});
