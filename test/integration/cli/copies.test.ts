/** Tests `conn3x copies` on an in-process host, with stores that are written as docs/reference/formats.md describes. */
import { randomBytes } from "node:crypto";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";
import { followPage } from "./follow-page.ts";
import { openSite, type Site } from "./site.ts";

vi.setConfig({ testTimeout: 60_000 });

let program: Program;
let site: Site;

beforeAll(async () => {
  program = await bundleProgram();
  site = await openSite();
});
afterAll(() => site?.remove());
beforeEach(() => {
  rmSync(site.path("conn3x-copies"), { recursive: true, force: true });
  rmSync(join(site.directory, "out"), { recursive: true, force: true });
});

const id = "20270108T221738Z-aB3xYz";
const copies = (...args: string[]) => program.run(["copies", ...args], { cwd: site.directory });
const stored = (name: string): string => site.path(`conn3x-copies/${name}`);

function store(name: string, content: string | Buffer, { isPrivate = false, path = "/etc/motd" } = {}): void {
  mkdirSync(stored(""), { recursive: true, mode: 0o700 });
  writeFileSync(stored(name), content);
  const fields = `reason: update\nsize: ${content.length}\nmode: 640\nowner: 0:4\nprivate: ${isPrivate ? "yes" : "no"}`;
  writeFileSync(stored(`${name}.info`), `${fields}\nstep: web/page\npath: ${path}\n`);
}

test("reports that a host has no copies, and creates no store", async () => {
  expect(await copies()).toEqual({ status: 0, stdout: "No copies on 1 host.\n", stderr: "" });
  expect(existsSync(stored(""))).toBe(false);
});

test("lists the complete copies, and escapes their text", async () => {
  store(id, "old\n");
  store("20260101T000000Z-aaaaaa", "a", { path: "/etc/\x1b[2J\nreason: x\npath: y" });
  store("20260101T000000Z-bbbbbb", "its content is gone");
  rmSync(stored("20260101T000000Z-bbbbbb"));
  writeFileSync(stored("20260101T000000Z-cccccc"), "it has no description");
  store("no ID", "a");
  const { status, stdout } = await copies();
  expect(status).toBe(0);
  expect(stdout.split("\n")).toEqual([
    "HOST  ID                       REASON  SIZE  STEP      PATH",
    expect.stringMatching(
      /^web1 {2}20260101T000000Z-aaaaaa {2}update {2}1 B {3}web\/page {2}\/etc\/␛\[2J.reason: x.path: y$/,
    ),
    `web1  ${id}  update  4 B   web/page  /etc/motd`,
    "",
  ]);
});

test("prints a copy exactly, also as JSON", async () => {
  store(id, "café\n\tno newline");
  expect(await copies(id)).toEqual({ status: 0, stdout: "café\n\tno newline", stderr: "" });
  expect(JSON.parse((await copies(id, "-json")).stdout).copies).toMatchObject([
    {
      host: "web1",
      id,
      path: "/etc/motd",
      mode: "640",
      owner: "0:4",
      private: false,
      content: "café\n\tno newline",
    },
  ]);
});

test.each<[string, () => void]>([
  ["a private copy", () => store(id, "s3cret-ish\n", { isPrivate: true, path: "/a\nprivate: no" })],
  ["a copy with the value of a sensitive variable", () => store(id, "s3cret-ish\n")],
])("prints %s only with -show-private", async (_, prepare) => {
  prepare();
  const refused = await copies(id, "-json", "-v");
  expect(refused.status).toBe(1);
  expect(JSON.parse(refused.stdout).diagnostics).toMatchObject([{ code: "private-copy" }]);
  expect(refused.stdout + refused.stderr).not.toContain("-ish");
  expect(await copies(id, "-show-private")).toMatchObject({ status: 0, stdout: "s3cret-ish\n" });
});

test("treats a copy with a damaged description as private", async () => {
  store(id, "old\n");
  writeFileSync(stored(`${id}.info`), "size: many\n");
  expect(await copies(id)).toMatchObject({
    status: 1,
    stdout: "",
    stderr: expect.stringContaining("Copy is private"),
  });
});

test.each([
  ["control characters", "\x1b[2J"],
  ["CRLF", "a\r\n"],
  ["invalid UTF-8", Buffer.from([0xe9])],
])("refuses to print a copy with %s, which the output would alter", async (_, content) => {
  store(id, content);
  expect(await copies(id)).toMatchObject({
    status: 1,
    stdout: "",
    stderr: expect.stringContaining("-out=DIR"),
  });
});

test("saves a private copy from another file system as a private file, whatever its path claims", async () => {
  const content = randomBytes(300_000);
  store(id, content, { isPrivate: true, path: "/../../escaped" });
  const elsewhere = site.path(".conn3x-copies.aaaaaa");
  mkdirSync(elsewhere, { mode: 0o700 });
  writeFileSync(join(elsewhere, id), content);
  rmSync(stored(id));
  symlinkSync(join(elsewhere, id), stored(id));

  expect(await copies(id, "-out=out", "-no-exec")).toEqual({
    status: 0,
    stdout: `web1: saved the copy of /../../escaped (mode 640, owner 0:4) as out/web1/${id}\n`,
    stderr: "",
  });
  const file = join(site.directory, "out/web1", id);
  expect(readFileSync(file).equals(content)).toBe(true);
  expect(statSync(file).mode & 0o777).toBe(0o600);
});

test("leaves no file if a copy exceeds -max-size", async () => {
  store(id, "a".repeat(2000));
  expect(await copies(id, "-out=out", "-max-size=1K")).toMatchObject({ status: 1, stdout: "" });
  expect(readdirSync(join(site.directory, "out/web1"))).toEqual([]);
});

test.each([
  [[id], "Copy not found"],
  [["/etc/motd"], "must be the ID of a copy"],
  [["-out=out"], "Missing copy ID"],
  [["-untrusted"], "Command not allowed with -untrusted"],
])("fails for %j", async (args, message) => {
  expect(await copies(...args)).toMatchObject({
    status: 1,
    stdout: "",
    stderr: expect.stringContaining(message),
  });
});

test("the guide gets back the file that an adoption has replaced", async ({ onTestFinished }) => {
  const own = await openSite();
  onTestFinished(() => own.remove());
  // A file is private unless every user can reach it.
  chmodSync(own.host.root, 0o755);
  const path = own.path("app.conf");
  writeFileSync(path, "workers = 2\n");
  const login = /^circuit "web" \{[\s\S]*?agent += false\n {2}\}/m.exec(own.circuit)![0];
  own.write(`${login}\nstep "config" {\nfile {\npath = "${path}"\ncontent = "workers = 4\\n"\n}\n}\n}\n`);
  const findId = (): string =>
    existsSync(own.path("conn3x-copies"))
      ? readdirSync(own.path("conn3x-copies")).find((name) => /Z-\w+$/.test(name))!
      : id;

  await followPage("guides/existing-hosts.md", {
    section: "Get back a file that an apply replaced",
    directory: own.directory,
    ours: (text) => text.replaceAll("/etc/shop/app.conf", path).replaceAll(id, findId()),
    run: async (args) => (await program.run(args, { cwd: own.directory })).stdout,
  });
  expect(readFileSync(join(own.directory, "old/web1", findId()), "utf8")).toBe("workers = 2\n");
});
