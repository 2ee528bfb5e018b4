import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { validateConfig } from "../../framework/hook-requests.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../framework/step-lifecycle.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { asRemoval, scriptContaining, withHostOutput } from "../shared/host-output.test-helper.ts";
import { archiveKind } from "./archive.ts";

const manifest = "/var/lib/conn3x/archives/app";
const settings = { path: "/opt/app", url: "https://example.com/app.tgz", differing: [] };
const host = (sections: Record<string, string>) =>
  withHostOutput(archiveKind, encodeResponse({ manifest, ...sections }, {}));

function apply(values: PlainObject, fingerprint?: string, differing: string[] = []) {
  return buildApplyOperations(archiveKind, {
    object: testObject(archiveKind, { ...settings, ...values }),
    found: present({ manifest, fingerprint, differing }),
  });
}

/** Returns the fingerprint that an apply records on the host. */
function recordedFingerprint(values: PlainObject): string {
  const [unpack] = apply(values);
  return /echo (\w+) >"\$manifest\.done"/.exec(unpack?.do === "script" ? unpack.script.text : "")![1]!;
}

test("reports the fingerprint, and a newer archive on the host as drift", () => {
  const observed = host({ fingerprint: "incomplete", newer: "/srv/app.tar" }).observe(settings);
  expect(observed).toMatchObject({ fingerprint: "incomplete", differing: ["/srv/app.tar"] });
});

const checksum = `sha256:${"a".repeat(64)}`;

test.each<[string, PlainObject, PlainObject, number]>([
  ["does not extract an unchanged archive again", {}, {}, 0],
  ["extracts again when the URL changes", {}, { url: "https://example.org/app.tgz" }, 1],
  [
    "ignores a new URL if the checksum is the same",
    { checksum },
    { checksum, url: "https://example.org/app.tgz" },
    0,
  ],
  ["ignores the order of patterns", { exclude: ["a", "b"] }, { exclude: ["b", "a"] }, 0],
  ["extracts again when strip changes", {}, { strip: 1 }, 1],
])("%s", (_, before, after, count) => {
  expect(apply(after, recordedFingerprint(before))).toHaveLength(count);
});

test("restores changed files unless they are externally managed", () => {
  const fingerprint = recordedFingerprint({});
  expect(apply({}, fingerprint, ["/opt/app/run"])).toMatchObject([scriptContaining(settings.url)]);
  expect(apply({ differing: null }, fingerprint, ["/opt/app/run"])).toEqual([]);
});

test("uploads an archive from the controller first", () => {
  expect(apply({ url: null, source: "app.tgz", source_sha256: "a".repeat(64) })).toMatchObject([
    { do: "put", content: { localPath: "app.tgz" }, mode: 0o600 },
    { do: "script" },
  ]);
});

test.each<[PlainObject, string]>([
  [{ url: null }, "missing-argument"],
  [{ url: null, source: "app.tgz", checksum_url: "https://example.com/SUMS" }, "checksum-requires-url"],
  [{ path: "/opt/a\nb" }, "newline-in-path"],
])("rejects %j", (values, code) => {
  expect(validateConfig(archiveKind, testObject(archiveKind, { ...settings, ...values }))).toMatchObject([
    { code },
  ]);
});

test("deletes files only if a manifest lists them", () => {
  expect(
    buildDeleteOperations(archiveKind, asRemoval(host({ fingerprint: "f" }).read(settings))),
  ).toMatchObject([scriptContaining("c3x_remove_listed")]);
  expect(buildDeleteOperations(archiveKind, asRemoval(host({}).read(settings)))).toEqual([]);
});

test.each([
  [{}, "the downloaded archive for /opt/app"],
  [{ url: null, host_source: "/srv/app.tgz" }, "the archive /srv/app.tgz"],
])("names the archive of %j in the message about a failed decompression", (values, name) => {
  const [unpack] = apply(values);
  expect(unpack?.do === "script" && unpack.script.text).toContain(`c3x_archive='${name}'`);
});
