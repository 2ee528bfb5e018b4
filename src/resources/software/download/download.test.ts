import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { scriptContaining } from "../shared/host-output.test-helper.ts";
import { downloadKind } from "./download.ts";

const url = "https://example.com/agent";
const sha256 = "a".repeat(64);
const file = {
  kind: "file",
  link: false,
  mode: 0o644,
  owner: "root",
  uid: 0,
  group: "root",
  gid: 0,
  size: 1,
  names: 1,
  sha256,
};
const download = (values: PlainObject = {}) =>
  testObject(downloadKind, { path: "/opt/agent", url, sha256, ...values });

test("reports the hash and metadata, and an empty URL after an import", () => {
  const observed = observeObject(downloadKind, download({ url: null, sha256: null }), file);
  expect(observed).toMatchObject({ url: "", sha256, mode: "0644", owner: "root", group: "root" });
});

test.each<[string, PlainObject, object, object[]]>([
  ["leaves an up-to-date file alone", {}, {}, []],
  ["replaces a damaged file", {}, { sha256: "b".repeat(64) }, [scriptContaining(`c3x_get ${url}`)]],
  ["downloads if the plan has no hash", { sha256: null }, {}, [scriptContaining("c3x_max_attempts=3")]],
  [
    "passes the number of attempts",
    { sha256: null, attempts: 5 },
    {},
    [scriptContaining("c3x_max_attempts=5")],
  ],
  [
    "verifies the checksum",
    { sha256: null, checksum: `md5:${"C".repeat(32)}` },
    {},
    [scriptContaining(`c3x_digest=${"c".repeat(32)}`)],
  ],
  [
    "sets the mode without a download",
    { mode: "0755" },
    {},
    [{ script: { text: "chmod -- 00755 /opt/agent" } }],
  ],
  ["leaves an externally managed mode alone", { mode: null }, { mode: 0o600 }, []],
  ["refuses to replace a directory", {}, { kind: "directory" }, [{ do: "refuse", code: "download-blocked" }]],
])("%s", (_, settings, facts, operations) => {
  expect(
    buildApplyOperations(downloadKind, { object: download(settings), found: present({ ...file, ...facts }) }),
  ).toMatchObject(operations);
});

test("downloads a missing file, and refuses an unreadable one", () => {
  expect(
    buildApplyOperations(downloadKind, { object: download(), found: { state: "absent" } }),
  ).toMatchObject([scriptContaining(`c3x_get ${url}`)]);
  expect(
    buildApplyOperations(downloadKind, {
      object: download(),
      found: { state: "unreadable", why: "is not readable" },
    }),
  ).toMatchObject([{ do: "refuse", code: "download-blocked" }]);
});

test("deletes the file, but not a directory in its place", () => {
  expect(buildDeleteOperations(downloadKind, { prior: download(), found: present(file) })).toMatchObject([
    scriptContaining("rm -f"),
  ]);
  expect(
    buildDeleteOperations(downloadKind, {
      prior: download(),
      found: present({ ...file, kind: "directory" }),
    }),
  ).toEqual([]);
});
