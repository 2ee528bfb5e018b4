import { expect, test } from "vitest";
import { prepareDirectory, readLocally } from "../../framework/testing/read-locally.ts";
import { findKind } from "./find.ts";

test.each([
  [{}, ["a\nb.conf", "c.txt"]],
  [{ patterns: ["*.conf", "none"], hidden: true }, [".h.conf", "a\nb.conf"]],
  [{ recurse: true, excludes: ["a*", "d"] }, ["c.txt", "d/e/g", "d/f"]],
  [{ recurse: true, depth: 2, type: "directory" }, ["d", "d/e"]],
  [{ type: "link" }, ["l"]],
])("lists the entries for %j", (settings, names) => {
  const root = prepareDirectory("mkdir -p d/e; touch 'a\nb.conf' c.txt .h.conf d/f d/e/g; ln -s d l");
  expect(readLocally(findKind, { paths: [root, `${root}/missing`], ...settings }).files).toEqual(
    names.map((name) => `${root}/${name}`),
  );
});

test.runIf(process.platform === "linux")("follows /proc/self, but not the links of a process", () => {
  expect(readLocally(findKind, { paths: ["/proc/net"], patterns: ["dev"] }).files).toEqual(["/proc/net/dev"]);
  expect(readLocally(findKind, { paths: [`/proc/${process.pid}/root/etc`] }).why).toContain(
    "is not followed",
  );
});
