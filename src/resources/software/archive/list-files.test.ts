import { execFileSync, spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { testObject } from "../../framework/testing/test-object.ts";
import { archiveKind } from "./archive.ts";
import { listArchiveFiles } from "./list-files.ts";

test.runIf(process.platform === "linux").each([
  ["0755", "app.conf\n"],
  ["0777", ""],
])("lists an archive with a checksum in a directory with mode %s as %j", (mode, output) => {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-archive-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const source = join(directory, "app.tar");
  writeFileSync(join(directory, "app.conf"), "");
  execFileSync("tar", ["-cf", source, "-C", directory, "app.conf"]);
  chmodSync(source, "0644");
  chmodSync(directory, mode);
  const checksum = `sha256:${hash("sha256", readFileSync(source))}`;
  const settings = testObject(archiveKind, {
    path: "/opt/app",
    host_source: source,
    checksum,
    fingerprint: "new",
  });
  const listing = listArchiveFiles(settings as Parameters<typeof listArchiveFiles>[0], {
    manifest: "/var/lib/conn3x/archives/app",
    fingerprint: undefined,
    differing: [],
  });
  expect(spawnSync("sh", { input: listing!.script.text, encoding: "utf8" }).stdout).toBe(output);
});
