/** Tests the provider's zip and its launcher with small substitutes for Node.js. test/engines/registry runs the real package. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { signChecksums, writeProviderRelease } from "../../scripts/release/provider.mjs";
import { type Runtime, readRuntime } from "../../scripts/release/runtime.mjs";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "conn3x package "));
});
afterEach(() => rmSync(root, { recursive: true }));

const createRuntime = (binary: string): Runtime => ({
  platform: "linux_arm64",
  version: "24.1.0",
  binary: Buffer.from(binary),
  licence: Buffer.from("MIT"),
});

function build(...runtimes: readonly Runtime[]): string {
  const program = import.meta.filename;
  return writeProviderRelease({
    directory: root,
    version: "1.2.3",
    program,
    runtimes,
    thirdPartyLicences: "",
    sbom: "{}",
  });
}

/** Builds and extracts a package, and returns the path of its launcher. */
function install(binary: string): string {
  build(createRuntime(binary));
  execFileSync("unzip", ["-q", "terraform-provider-conn3x_1.2.3_linux_arm64.zip"], { cwd: root });
  return join(root, "terraform-provider-conn3x_v1.2.3");
}

function writeVersion(major: number): void {
  mkdirSync(join(root, "include/node"), { recursive: true });
  writeFileSync(
    join(root, "include/node/node_version.h"),
    `#define NODE_MAJOR_VERSION ${major}\n#define NODE_MINOR_VERSION 1\n#define NODE_PATCH_VERSION 0\n`,
  );
}

function writeDistribution(header: string): string {
  mkdirSync(join(root, "bin"));
  writeFileSync(join(root, "bin/node"), Buffer.from(header, "hex"));
  writeFileSync(join(root, "LICENSE"), "MIT");
  writeVersion(26);
  return root;
}

// The first 20 bytes of Node.js 22 for each platform.
test.each([
  ["linux_amd64", "7f454c4602010103000000000000000002003e00"],
  ["linux_arm64", "7f454c460201010300000000000000000200b700"],
  ["darwin_amd64", "cffaedfe07000001030000000200000014000000"],
  ["darwin_arm64", "cffaedfe0c000001000000000200000014000000"],
])("detects a runtime for %s", (platform, header) => {
  expect(readRuntime(writeDistribution(header))).toMatchObject({ platform, version: "26.1.0" });
});

test("rejects runtimes that are unsupported, shared, incomplete or repeated", () => {
  expect(() => readRuntime(writeDistribution("4d5a9000"))).toThrow("Unsupported runtime");
  expect(() => readRuntime(join(root, "bin"))).toThrow("Invalid runtime");
  mkdirSync(join(root, "lib"));
  writeFileSync(join(root, "lib/libnode.so.127"), "");
  expect(() => readRuntime(root)).toThrow("Invalid runtime");
  expect(() => build(createRuntime("a"), createRuntime("b"))).toThrow("Duplicate runtime");
});

test("rejects a Node.js release that is too old", () => {
  writeDistribution("7f454c4602010103000000000000000002003e00");
  writeVersion(24);
  expect(() => readRuntime(root)).toThrow("is Node.js 24.1.0. Use Node.js 26 or later.");
});

test("reports a missing signing key", () => {
  const environment = { ...process.env, GNUPGHOME: join(root, "missing") };
  expect(() => signChecksums(build(), "nobody@example.com", environment)).toThrow(
    'Failed to sign the checksums with the key "nobody@example.com"',
  );
});

test("a later build has the same checksums", () => {
  const first = readFileSync(build(createRuntime("a")), "utf8");
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 3_600_000 });
  onTestFinished(() => void vi.useRealTimers());
  expect(readFileSync(build(createRuntime("a")), "utf8")).toBe(first);
});

test("the launcher replaces itself with the runtime, also through a symbolic link", () => {
  const launcher = install('#!/bin/sh\necho "$PPID $1"');
  mkdirSync(join(root, "links"));
  symlinkSync(launcher, join(root, "links/provider"));
  const expected = `${process.pid} ${root}/provider.cjs\n`;
  expect(execFileSync(launcher, { env: { PATH: "/nonexistent" }, encoding: "utf8" })).toBe(expected);
  expect(execFileSync(join(root, "links/provider"), { encoding: "utf8" })).toBe(expected);
});

// A missing interpreter fails in the same way as the missing glibc loader on Alpine Linux.
test.each(["dash", "bash --posix", "busybox sh"])("%s explains a runtime that cannot start", (shell) => {
  const [program = "", ...args] = shell.split(" ");
  const { status, stdout } = spawnSync(program, [...args, install("#!/nonexistent\n")], { encoding: "utf8" });
  expect(stdout).toMatch(
    /^Failed to start .* Linux with glibc on arm64\. .* conn3x-1\.2\.3-mirror\.tar\.gz\.\n$/,
  );
  expect(status).toBeGreaterThan(125);
});
