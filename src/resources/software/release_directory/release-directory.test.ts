import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { buildApplyOperations } from "../../framework/step-lifecycle.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import type { CompleteRelease } from "../shared/release-records.ts";
import { releaseDirectoryKind } from "./release-directory.ts";

const [first, second] = ["a".repeat(64), "b".repeat(64)];

function listActions(settings: PlainObject, record: CompleteRelease | null): readonly string[] {
  const facts = {
    releases: new Map([["1", record]]),
    healthy: [],
    current: "",
    migrated: [],
    isOccupied: true,
    unlinked: [],
    unshared: [],
    postponed: [],
    undeleted: [],
  };
  return buildApplyOperations(releaseDirectoryKind, {
    object: testObject(releaseDirectoryKind, { path: "/srv/a", version: "1", ...settings }),
    found: present(facts),
  }).map((step) =>
    step.do === "script" ? step.purpose.split(" ")[0]! : step.do === "refuse" ? step.code : step.do,
  );
}

test("records an incomplete release as complete only after it was fetched, linked and built again", () => {
  const settings = { source: "a.tar", source_sha256: first, shared: ["log"], build: ["a", "b"] };
  expect(listActions(settings, null)).toEqual([
    "prepare",
    "put",
    "extract",
    "link",
    "build",
    "build",
    "record",
  ]);
});

test.each<[string, PlainObject, string]>([
  ["a mirror", { url: "https://b/a.tar", checksum: `sha256:${first}` }, `digest64:${first}`],
  ["a local copy of the archive", { source: "a.tar", source_sha256: first }, `digest64:${first}`],
  ["a missing local archive", { source: "a.tar" }, `digest64:${first}`],
  ["another checksum algorithm", { url: "https://a/a.tar", checksum: second + second }, `digest64:${first}`],
  ["other build commands", { repository: "/a", build: ["new"] }, "ref:1"],
  ["an archive instead of Git", { source: "a.tar", source_sha256: first }, "ref:1"],
])("reuses a complete release with %s", (_, settings, origin) => {
  expect(listActions(settings, { buildId: "1", origin })).toEqual([]);
});

test.each<[PlainObject, string]>([
  [{ url: "https://a/a.tar", checksum: second }, `digest64:${first}`],
  [{ source: "a.tar", source_sha256: second }, `digest64:${first}`],
  [{ repository: "/a", ref: "v2" }, "ref:1"],
])("refuses to replace a complete release with %j", (settings, origin) => {
  expect(listActions(settings, { buildId: "1", origin })).toEqual(["release-source-changed"]);
});
