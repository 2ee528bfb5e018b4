/** Tests that `git add -A` does not commit an unencrypted local state. The oracle is Git. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, test, vi } from "vitest";
import { conn3xWithEnvironment } from "../e2e/conn3x.ts";
import { findEngines } from "./engine.ts";

vi.setConfig({ testTimeout: 60_000 });

let root: string;
let directory: string;
const environment = {
  GIT_CONFIG_GLOBAL: "/dev/null",
  GIT_AUTHOR_NAME: "a",
  GIT_COMMITTER_NAME: "a",
  EMAIL: "a@example.com",
};
const sh = (script: string): string =>
  execFileSync("sh", ["-ec", script], {
    cwd: directory,
    encoding: "utf8",
    env: { PATH: process.env.PATH, ...environment },
  }).trim();
const encryption = `encryption {
key_provider "pbkdf2" "a" { passphrase = "a passphrase that is long enough" }
method "aes_gcm" "a" { keys = key_provider.pbkdf2.a }
state { method = method.aes_gcm.a }
}`;
const configure = (settings = "") =>
  writeFileSync(join(directory, "main.tf"), `terraform {\n${settings}\n}\noutput "now" { value = uuid() }\n`);
async function run(args: readonly string[], more = {}): Promise<string> {
  const { status, output } = await conn3xWithEnvironment(directory, args, { ...environment, ...more });
  expect(status, output).toBe(0);
  return output;
}
const apply = (...options: string[]) => run(["apply", "-auto-approve", ...options]);
const listUntracked = () => sh("git ls-files --others --exclude-standard -- :/").split("\n");
const readExclude = () => sh('cat "$(git rev-parse --git-path info/exclude)" 2>/dev/null || :');

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "conn3x-ignore-"));
  directory = join(root, "repository/site [1]");
  mkdirSync(directory, { recursive: true });
  sh("git init -q --template= ..");
  configure();
  return () => rmSync(root, { recursive: true });
});

test("init extends .gitignore once, and later commands add nothing", async () => {
  sh("printf notes >.gitignore; touch notes");
  expect(await run(["init"])).toContain("Added the state to .gitignore");
  await apply();
  await apply();
  expect(await run(["init"])).not.toContain(".gitignore");
  sh("touch terraform.tfstate.1.backup .terraform.tfstate.journal; ls terraform.tfstate.backup");
  expect([listUntracked(), readExclude()]).toEqual([[".gitignore", "main.tf"], ""]);
});

test.each([
  ["the default path", "", []],
  ["a name that starts another file's name", "", ["-state=main"]],
  ["a path with wildcards in another directory", "", ["-state=../#a *"]],
  ["the path of a backend", 'backend "local" { path = "a.json" }', []],
])("apply excludes %s once, and leaves the checkout clean", async (_, settings, options) => {
  configure(settings);
  await run(["init", "-no-exec"]);
  await apply(...options);
  const exclude = readExclude();
  await apply(...options);
  expect([listUntracked(), readExclude()]).toEqual([["main.tf"], exclude]);
});

test("excludes the state of a workspace in a linked working tree", async () => {
  sh("git add .; git commit -qm one; git worktree add -q ../../linked");
  directory = join(root, "linked/site [1]");
  await run(["workspace", "new", "staging"]);
  await apply();
  expect(sh("ls terraform.tfstate.d/staging")).toContain("terraform.tfstate");
  expect(listUntracked().join()).not.toContain("tfstate");
});

test("state push excludes the state", async () => {
  await apply(`-state=${root}/other`);
  await run(["state", "push", `${root}/other`]);
  expect(listUntracked()).toEqual(["main.tf"]);
});

test("adds the backups if only the state is ignored, and respects an exception", async () => {
  sh("printf '%s\\n' terraform.tfstate '!*.history' >.gitignore");
  await apply();
  await apply();
  expect(listUntracked()).toEqual([".gitignore", "main.tf"]);
  expect(readExclude()).not.toMatch(/tfstate$|history/m);
});

test.each(findEngines().slice(0, 1))("excludes the state under $name", async ({ program }) => {
  await apply(`-engine=${program}`);
  expect(sh("ls")).toContain("terraform.tfstate");
  expect(listUntracked().join()).not.toContain("tfstate");
});

test("changes nothing for a plan, with -no-exec, without Git, or for a tracked state", async () => {
  await run(["plan"]);
  await run(["init", "-untrusted"]);
  await apply("-no-exec");
  await run(["apply", "-auto-approve"], { PATH: root });
  sh("git add terraform.tfstate");
  await run(["init"]);
  await apply();
  expect(readExclude() + sh("find . -maxdepth 1 -name .gitignore")).toBe("");
});

test("leaves an encrypted state to the user", async () => {
  configure(encryption);
  await run(["init"]);
  await apply();
  expect(listUntracked()).toEqual(["main.tf", "terraform.tfstate"]);
});

test("does not run the repository's file system monitor", async () => {
  sh('git add main.tf; git config core.fsmonitor "touch ../ran; false"');
  await run(["init"]);
  expect(sh("cat .gitignore; find ../.. -name ran")).toMatch(/terraform\.tfstate\.\*$/);
});

test("excludes a saved plan once", async () => {
  await run(["plan", "-out=my plan"]);
  const exclude = readExclude();
  await run(["plan", "-out=my plan"]);
  expect([sh("git status --porcelain -uall"), readExclude()]).toEqual(['?? "site [1]/main.tf"', exclude]);
});

test.each<readonly [string, readonly string[]]>([
  ["the embedded engine", []],
  ...findEngines()
    .slice(0, 1)
    .map(({ name, program }) => [name, [`-engine=${program}`]] as const),
])(
  "state backup writes private, ignored and encrypted copies with %s, which state push restores",
  async (_, engine) => {
    configure(encryption);
    await apply();
    const saved = await run(["output", "now"]);
    await run(["state", "backup", ...engine]);
    await run(["state", "backup", ...engine, "../copy"]);
    expect(sh("stat -c %a ../copy terraform.tfstate.default-*.backup")).toBe("600\n600");
    expect(sh("cat ../copy terraform.tfstate.default-*.backup")).not.toContain("outputs");
    expect(listUntracked()).toEqual(["main.tf", "terraform.tfstate"]);
    await apply();
    await run(["state", "push", "-force", ...engine, "../copy"]);
    expect(await run(["output", "now"])).toBe(saved);
  },
);

test("state backup keeps the format of an earlier release, and overwrites no file", async () => {
  const attempt = (...args: string[]) =>
    conn3xWithEnvironment(directory, ["state", "backup", ...args], environment);
  expect(await attempt("copy")).toMatchObject({ status: 1, output: expect.stringContaining("No state") });
  const instance = {
    schema_version: 2,
    attributes: { path: "/a", retired: 1 },
    sensitive_attributes: [],
    private: "e30=",
  };
  const provider = 'provider["registry.opentofu.org/conn3x/conn3x"]';
  const resources = [{ mode: "managed", type: "conn3x_file", name: "a", provider, instances: [instance] }];
  const state = {
    version: 4,
    terraform_version: "1.12.0",
    serial: 7,
    lineage: "a",
    outputs: {},
    resources,
    check_results: null,
  };
  writeFileSync(join(directory, "terraform.tfstate"), JSON.stringify(state));
  await run(["state", "backup", "copy"]);
  expect(JSON.parse(sh("cat copy"))).toEqual(state);
  expect(await attempt("main.tf")).toMatchObject({
    status: 1,
    output: expect.stringContaining("already exists"),
  });
  expect(listUntracked()).toContain("main.tf");
  expect(sh("cat main.tf")).toContain("uuid");
});
