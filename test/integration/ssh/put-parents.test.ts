import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { FileUploadRequest } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { demoSession } from "../../../src/host/ssh/testing/demo-session.ts";

const demo = demoSession();
let dir: string;
let count = 0;
beforeEach(() => {
  dir = join(demo.host.root, `parents-${count++}`);
  mkdirSync(dir);
});
const put = (name: string, content: string, more: Partial<FileUploadRequest> = {}): Promise<void> =>
  demo.session.put({
    path: `${dir}/${name}`,
    content: Buffer.from(content),
    follow: true,
    parents: true,
    ...more,
  });
const expectHostError = (work: Promise<void>): Promise<HostError> =>
  work.then(
    () => expect.fail("the host should have refused"),
    (error: HostError) => error,
  );
const mode = (name: string): string => (statSync(join(dir, name)).mode & 0o7777).toString(8);

it.each([
  ["small", "x"],
  ["large", "x".repeat(200_000)],
])(
  "creates missing parents with mode 0755 for %s content, regardless of the file's mode",
  async (_, content) => {
    await put("a b/c's/-n/f", content, { mode: 0o600 });
    expect(readFileSync(join(dir, "a b/c's/-n/f"), "utf8") === content).toBe(true);
    expect(["a b", "a b/c's", "a b/c's/-n", "a b/c's/-n/f"].map(mode)).toEqual(["755", "755", "755", "600"]);
  },
);

it("does not modify existing parents, including those reached through a link", async () => {
  mkdirSync(join(dir, "there"));
  chmodSync(join(dir, "there"), 0o2750);
  symlinkSync("there", join(dir, "link"));
  await put("there/f", "1");
  await put("link/g", "2");
  await put("link/deep//h", "3");
  expect(mode("there")).toBe("2750");
  expect(readdirSync(join(dir, "there")).sort()).toEqual(["deep", "f", "g"]);
});

it("writes a small file and its parents in one request", async () => {
  const own = createSessionPool();
  const asked = own.session(resolveLogin(demo.host.login));
  await asked.put({ path: join(dir, "n/e/w"), content: Buffer.from("x"), follow: true, parents: true });
  expect(asked.counters).toEqual({ flushes: 1, requests: 1, channels: 1 });
  await own.close();
});

it.each<[string, string, Partial<FileUploadRequest>, string]>([
  ["has an unknown owner", "x", { owner: "no-such-user" }, "write"],
  ["fails validation", "x", { validate: "grep -q y %s" }, "invalid"],
  ["is large and has an unknown owner", "x".repeat(200_000), { owner: "no-such-user" }, "write"],
])("removes the created parents if the file %s", async (_, content, more, code) => {
  mkdirSync(join(dir, "there"));
  expect(await expectHostError(put("there/a/b/f", content, more))).toMatchObject({ code, started: false });
  expect(readdirSync(dir)).toEqual(["there"]);
  expect(readdirSync(join(dir, "there"))).toEqual([]);
});

it.each([
  ["no-such-program %s", "not-started"],
  ["false %s", undefined],
])(
  "distinguishes a validation command that cannot start from one that fails: %s",
  async (validate, cause) => {
    const { code, failureCause, message } = await expectHostError(put("f", "x", { validate }));
    expect([code, failureCause]).toEqual(["invalid", cause]);
    expect(message.includes("could not be started")).toBe(cause !== undefined);
  },
);

it("keeps a created parent if another process has added a file to it", async () => {
  const validate = `touch '${dir}/a/theirs'; false %s`;
  await expectHostError(put("a/b/f", "x", { validate }));
  expect(readdirSync(dir)).toEqual(["a"]);
  expect(readdirSync(join(dir, "a"))).toEqual(["theirs"]);
});

it("ignores a report of a created directory in the output of the validation command", async () => {
  demo.session.createdDirectories!.clear();
  await put("a/f", "x", { validate: `printf '\\036created=${dir}\\036'; true %s` });
  expect([...demo.session.createdDirectories!]).toEqual([join(dir, "a")]);
});

it("reports why a parent cannot be created", async () => {
  writeFileSync(join(dir, "file"), "");
  const error = await expectHostError(put("file/a/f", "x"));
  expect(error).toMatchObject({ code: "write", started: false });
  expect(error.message).toMatch(
    /Failed to write .*\/file\/a\/f on 127\.0\.0\.1: it is inaccessible: .*\/file is not a directory/,
  );
});

it("does not create parents for the target of a dangling link", async () => {
  symlinkSync("missing/target", join(dir, "link"));
  const error = await expectHostError(put("link", "x"));
  expect(error.message).toContain(`the directory ${dir}/missing does not exist`);
  expect(existsSync(join(dir, "missing"))).toBe(false);
});
