import {
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import type { FileUploadRequest } from "../../../src/host/ssh/session.ts";
import { demoSession } from "../../../src/host/ssh/testing/demo-session.ts";

const demo = demoSession();
let dir: string;
let count = 0;
beforeEach(() => {
  dir = join(demo.host.root, `in-place-${count++}`);
  mkdirSync(dir);
});
const put = (name: string, content: string, more: Partial<FileUploadRequest> = {}) =>
  demo.session.put({
    path: join(dir, name),
    content: Buffer.from(content),
    follow: true,
    inPlace: true,
    ...more,
  });
const text = (name: string) => readFileSync(join(dir, name), "utf8");

it.each([
  ["small", "new\n"],
  ["large", "new\n".repeat(50_000)],
])("writes %s content into the existing inode", async (_, content) => {
  writeFileSync(join(dir, "f"), `old${"!".repeat(300_000)}`, { mode: 0o640 });
  linkSync(join(dir, "f"), join(dir, "other"));
  const { ino } = statSync(join(dir, "f"));
  await put("f", content);
  expect(text("other") === content).toBe(true);
  expect(statSync(join(dir, "f"))).toMatchObject({ ino, nlink: 2 });
  expect(statSync(join(dir, "f")).mode & 0o777).toBe(0o640);
  await put("f", content, { mode: 0o600 });
  expect(statSync(join(dir, "other")).mode & 0o777).toBe(0o600);
  expect(readdirSync(dir).sort()).toEqual(["f", "other"]);
});

it("leaves the old content in other hard links if inPlace is false", async () => {
  writeFileSync(join(dir, "f"), "old");
  linkSync(join(dir, "f"), join(dir, "other"));
  await put("f", "new", { inPlace: false });
  expect([text("f"), text("other")]).toEqual(["new", "old"]);
});

it("creates a missing file with the requested mode", async () => {
  await put("f", "new", { mode: 0o604 });
  expect(text("f")).toBe("new");
  expect(statSync(join(dir, "f")).mode & 0o777).toBe(0o604);
  expect(readdirSync(dir)).toEqual(["f"]);
});

it("overwrites the target of a link and backs up its old content", async () => {
  writeFileSync(join(dir, "target"), "old");
  symlinkSync("target", join(dir, "f"));
  await put("f", "new", { backup: true });
  expect(text("target")).toBe("new");
  const kept = readdirSync(dir).find((name) => name.endsWith("~"))!;
  expect(kept).toMatch(/^target\./);
  expect(text(kept)).toBe("old");
});

it("does not write content that fails validation", async () => {
  writeFileSync(join(dir, "f"), "old");
  await expect(put("f", "new", { validate: "grep -q old %s" })).rejects.toMatchObject({ code: "invalid" });
  expect(text("f")).toBe("old");
});
