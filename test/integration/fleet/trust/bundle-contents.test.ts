/** Compares a project on the client with the same project after a worker has loaded it from its bundle. */
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterEach, describe, expect, test, vi } from "vitest";
import { loadBundledProject } from "../../../../src/cli/configuration/bundled-project.ts";
import { computePackageChecksum } from "../../../../src/compiler/index.ts";
import { createProvider } from "../../../../src/core/index.ts";
import { readLocalTree } from "../../../../src/core/read/scan-local-directory.ts";
import { buildStaticPlan, type Project } from "../../../../src/engine/index.ts";
import { createSessionPool } from "../../../../src/host/ssh/index.ts";
import { setReadFilter } from "../../../../src/platform/files/file-access-boundary.ts";
import { readLoginFile, readRegularSync } from "../../../../src/platform/files/read-regular.ts";
import { kinds } from "../../../../src/resources/index.ts";
import { unmarkDeep } from "../../../../src/values/marks.ts";
import { createTrustFixture, getRefusal } from "./trust-fixture.ts";

const fixture = createTrustFixture();
const { loadProject, store, stored, writeFiles } = fixture;
const readSopsFixture = (name: string): string =>
  readFileSync(join(import.meta.dirname, "../../../fixtures/sops", name), "utf8");
const [sopsFile, ageKey] = [readSopsFixture("secrets.yaml"), readSopsFixture("test-key.txt")];
const sshKey = readFileSync(fixture.alice.path, "utf8");

afterEach(() => {
  stored.clear();
  setReadFilter(() => {});
  vi.unstubAllEnvs();
});

/** Bundles a project and loads it as a worker does, with the bundle's data passed through JSON. */
async function loadOnWorker(project: Project, environment: NodeJS.ProcessEnv = {}, beforeOpening = () => {}) {
  const run = await store(project);
  beforeOpening();
  const opened = JSON.parse(JSON.stringify(await fixture.open(run)));
  process.chdir(opened.configurationDirectory);
  return loadBundledProject(opened.variables, environment);
}

/** Returns the static plan and the scans of its trees. */
async function plan(project: Project) {
  const provider = createProvider({ sessions: createSessionPool() });
  const { plan, diagnostics } = buildStaticPlan({ ...project, provider, decrypts: true });
  const trees = plan.changes
    .filter(({ type }) => type === "conn3x_tree")
    .map(({ type, after }) => readLocalTree(kinds.get(type)!, unmarkDeep(after).value, new Map()));
  return {
    changes: plan.changes.map(({ address, after }) => ({ address, after })),
    trees: await Promise.all(trees),
    problems: diagnostics.map(({ severity, code, detail }) => `${severity} ${code}: ${detail}`),
  };
}

/** Returns everything that the backend holds, decompressed. */
const readBackend = (): string =>
  [...stored]
    .map(([key, text]) => (key.endsWith(".files") ? gunzipSync(Buffer.from(text, "base64")) : text))
    .join("\n");

const circuit = (...steps: readonly string[]): string =>
  `circuit "web" {\n  hosts = { web1 = "192.0.2.1" }\n${steps.join("\n")}\n}\n`;
const step = (name: string, kind: string, setting: string): string =>
  `step "${name}" {\n ${kind} {\n path = "/srv/${name}"\n ${setting}\n }\n}\n`;
const moduleWithTemplate = (name: string) => ({
  "main.circuit.hcl": `circuit "motd" {\n${step(name, "file", 'content = templatefile("${path.module}/motd.tftpl", { at = path.module })')}}\n`,
  "motd.tftpl": "Module in ${at}\n",
});
const inDirectory = (directory: string, files: Readonly<Record<string, string>>) =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [`${directory}/${name}`, text]));

test("a worker gets the same static plan in another directory", async () => {
  const address = "https://modules.example.com/base.tar.gz";
  const root = writeFiles({
    "site/main.circuit.hcl": circuit(
      'module "local" { source = "../modules/motd" }',
      'module "linked" { source = "./linked" }',
      `module "installed" { source = "${address}" }`,
      'module "time" { source = "conn3x//chrony" }',
      step("app", "tree", 'source = "${path.module}/app"'),
      step("jinja", "template", 'source = "${path.module}/page.j2"\nsearch_path = ["../assets"]'),
      step("logo", "file", 'content = filebase64("../assets/logo.bin")'),
      step(
        "values",
        "file",
        "content = jsonencode([var.ports, var.name, var.region, var.size, var.db.password])",
      ),
      step("secret", "file", 'content = provider::conn3x::sops("secrets.yaml").db.password'),
      step("list", "file", 'content = join(",", fileset(path.module, "**/*.txt"))'),
    ),
    "shared/variables.tf": `${["ports", "name", "region", "size"].map((name) => `variable "${name}" {}\n`).join("")}variable "db" { sensitive = true }\n`,
    "site/terraform.tfvars": '# Defaults\nports = [80, 443]\nname = "overridden"\nunused = 1\n',
    "site/.conn3xignore": "!../assets\n",
    "site/.git/config": "",
    "site/secrets.yaml": sopsFile,
    "site/page.j2": '{% include "footer.j2" %}',
    "assets/footer.j2": "{{ inventory_hostname }}\n",
    "site/app/run.sh": "#!/bin/sh\n",
    "site/app/docs/é a.txt": "text\n",
    "assets/logo.bin": Buffer.from([0xff, 0, 10, 0xfe]),
    "elsewhere/secrets.yaml": sopsFile,
    "elsewhere/size.json": '{ "size": { "disk": 20 } }',
    ...inDirectory("modules/motd", moduleWithTemplate("local")),
    ...inDirectory("vendor/motd", moduleWithTemplate("linked")),
    ...inDirectory("site/.conn3x/modules/base", {
      ...moduleWithTemplate("installed"),
      "example.tfvars": "a = 1\n",
    }),
  });
  const site = join(root, "site");
  const pin = { name: "base", checksum: computePackageChecksum(join(site, ".conn3x/modules/base")) };
  writeFileSync(join(site, "conn3x.lock.json"), JSON.stringify({ format: 1, modules: { [address]: pin } }));
  symlinkSync("../shared/variables.tf", join(site, "variables.tf"));
  symlinkSync(join(root, "vendor/motd"), join(site, "linked"));
  symlinkSync("run.sh", join(site, "app/current"));
  chmodSync(join(site, "app/run.sh"), 0o755);
  mkdirSync(join(site, "app/empty"));
  vi.stubEnv("SOPS_AGE_KEY", ageKey);
  vi.stubEnv("TF_VAR_region", "north");
  const options = ["var=name=shop", "var-file=../elsewhere/secrets.yaml", "var-file=../elsewhere/size.json"];
  const client = await loadProject(site, ...options);
  expect(client.diagnostics).toEqual([]);
  const expected = await plan(client);
  expect(expected.problems).toEqual([
    expect.stringMatching(/^warning undeclared-variable: terraform.tfvars line 4/),
  ]);
  expect(expected.trees).toMatchObject([{ entries: { size: 5 } }]);

  const worker = await loadOnWorker(client, { TF_VAR_region: "south" }, () =>
    rmSync(root, { recursive: true }),
  );
  expect(worker.diagnostics).toEqual([]);
  expect(await plan(worker.project)).toEqual(expected);
  const password = /"password"="(.+)"/.exec(client.variables.find(({ name }) => name === "db")!.text)![1]!;
  expect(readBackend()).not.toContain(password);
});

describe("variables", () => {
  const declarations = `variable "db" { sensitive = true }
variable "token" {
  ephemeral = true
  default   = ""
}
`;
  const findText = ({ variables }: Project, wanted: string) =>
    variables.findLast(({ name }) => name === wanted)?.text;

  test("are decrypted on the worker if the client has no sops key", async () => {
    vi.stubEnv("XDG_CONFIG_HOME", fixture.root);
    const directory = writeFiles({ "main.tf": declarations, "secrets.yaml": sopsFile });
    const client = await loadProject(directory, "var=db=earlier", "var-file=secrets.yaml");
    expect(client.diagnostics).toMatchObject([{ code: "variables-file-not-decrypted" }]);
    const worker = await loadOnWorker(client, {}, () => vi.stubEnv("SOPS_AGE_KEY", ageKey));
    expect(worker.diagnostics).toEqual([]);
    expect(findText(worker.project, "db")).toMatch(/^\{"password"=".{16}"\}$/);
  });

  test("that are ephemeral come from the worker's environment", async () => {
    const directory = writeFiles({ "main.tf": declarations, "values.hcl": 'token = "of-the-client"\n' });
    const client = await loadProject(directory, "var-file=values.hcl");
    const worker = await loadOnWorker(client, { TF_VAR_token: "of-the-worker" });
    expect(findText(worker.project, "token")).toBe("of-the-worker");
    expect(readBackend()).not.toContain("of-the-client");
    process.chdir(directory);
    expect((await loadOnWorker(client)).diagnostics).toMatchObject([{ code: "missing-variable-value" }]);
  });

  test("cannot carry a private key", async () => {
    const client = await loadProject(writeFiles({ "main.tf": declarations }), `var=db=${sshKey}`);
    expect(await getRefusal(store(client))).toMatch(/^private-key-in-bundle:.*"db"/);
  });
});

test("no private key, state, plan or backend credential reaches the backend", async () => {
  const pemKey = readFileSync(fixture.createKey("pem", "-t", "ecdsa", "-m", "PEM").path, "utf8");
  const secretFiles = [
    ".git/config",
    ".terraform/terraform.tfstate",
    ".conn3x/backend.json",
    "terraform.tfstate",
    "terraform.tfstate.backup",
    ".terraform.tfstate.journal",
    "tfplan",
    "web.plan",
    "other.tfvars",
    "sub/.git/config",
    "notes/a.log",
  ];
  vi.stubEnv("TF_VAR_unrelated", "confidential");
  const directory = writeFiles({
    "main.tf": "",
    ".conn3xignore": "*.log\n!id\n!.conn3x\n",
    id: sshKey,
    "keys/old.pem": pemKey,
    "keys/account.json": JSON.stringify({ key: pemKey }),
    "keys/age.txt": ageKey,
    "README.md": "A key starts with -----BEGIN OPENSSH PRIVATE KEY----- and is secret.\n",
    ...Object.fromEntries(secretFiles.map((name) => [name, "confidential"])),
  });
  symlinkSync(fixture.alice.path, join(directory, "link-to-key"));
  await loadOnWorker(await loadProject(directory));
  const backend = readBackend();
  expect(backend).toContain("A key starts with");
  for (const secret of ["confidential", ...[sshKey, pemKey, ageKey].map((key) => key.split("\n")[1]!)])
    expect(backend).not.toContain(secret);
  await expect(readLoginFile("id")).rejects.toThrow("it contains a private key");
  await expect(readLoginFile("link-to-key")).rejects.toThrow("a symbolic link leads to a file on the client");
  expect(String(await readLoginFile(fixture.alice.path))).toBe(sshKey);
});

test.each([
  ["a byte order mark", Buffer.from("\ufeffcafé\n"), "accepted"],
  ["CRLF", Buffer.from("café\r\n"), "accepted"],
  ["no final newline", Buffer.from("café"), "accepted"],
  ["UTF-16", Buffer.from("\ufeffcafé\n", "utf16le"), ".conn3xignore: the file is not valid UTF-8"],
  ["Latin-1", Buffer.from("café\n", "latin1"), ".conn3xignore: the file is not valid UTF-8"],
])("never bundles a file that .conn3xignore with %s excludes", async (_, rules, outcome) => {
  const directory = writeFiles({ "main.tf": "", ".conn3xignore": rules, café: "confidential" });
  expect(await getRefusal(store(await loadProject(directory)))).toContain(outcome);
  expect(readBackend()).not.toContain("confidential");
});

describe("a path that is not bundled", () => {
  async function planOnWorker(kind: string, setting: string) {
    const root = writeFiles({
      "site/main.circuit.hcl": circuit(step("a", kind, setting)),
      "site/.conn3xignore": "/cache/\n",
      "site/cache/a.txt": "",
      "site/app/a.txt": "",
      "site/app/id": sshKey,
      "files/a.txt": "",
    });
    const { problems, trees } = await plan(
      (await loadOnWorker(await loadProject(join(root, "site")))).project,
    );
    return JSON.stringify([problems, trees.map((tree) => tree && "problem" in tree && tree.problem)]);
  }

  test.each([
    ["tree", 'source = "app"', "it contains a private key"],
    ["tree", 'source = "cache"', ".conn3xignore excludes it"],
    ["file", 'content = file("app/id")', "it contains a private key"],
    ["file", 'content = fileexists("cache/a.txt")', ".conn3xignore excludes it"],
    ["file", 'content = fileexists("../files/a.txt")', "it is outside the configuration directory"],
    ["file", 'content = join(",", fileset("../files", "*"))', "it is outside the configuration directory"],
    ["file", 'content = join(",", fileset(".", "**/*.txt"))', ".conn3xignore excludes it"],
    ["file", 'content = join(",", fileset("app", "*"))', "it contains a private key"],
  ])("is an error instead of a missing file in a %s step with %s", async (kind, setting, reason) => {
    expect(await planOnWorker(kind, setting)).toContain(`not in the run's bundle, because ${reason}`);
  });

  test("is named if it is inside the source of a tree", async () => {
    expect(await planOnWorker("tree", 'source = "app"')).toContain("Could not read app/id on the controller");
  });

  test.each([
    ["tree", 'source = "app"\n exclude = ["id"]'],
    ["file", 'content = join(",", fileset(".", "app/**/*.txt"))'],
    ["file", 'content = join(",", fileset(".", "*.md"))'],
  ])("does not affect a %s step with %s", async (kind, setting) => {
    expect(await planOnWorker(kind, setting)).not.toMatch(/error|bundle/);
  });
});

test(".conn3xignore selects the same files as .gitignore", async () => {
  const patterns =
    "# Comment\n*.log\n!keep.log\n/top\nbuild/\ndocs/**/*.tmp\n[!a-m]?.bak\ncache/*\n!cache/kept\nv[[:digit:]]\n\\{a}\n";
  const names = [
    "a.log",
    "sub/b.log",
    "sub/keep.log",
    "top",
    "sub/top",
    "build/keep.log",
    "sub/build/a",
    "other/build",
    "docs/a.tmp",
    "docs/x/y/a.tmp",
    "a.tmp",
    "a1.bak",
    "z1.bak",
    "cache/a",
    "cache/kept/a",
    "A.LOG",
    "v1",
    "{a}",
  ];
  const files = Object.fromEntries(names.map((name) => [name, ""]));
  const directory = writeFiles({
    ...files,
    "main.tf": "",
    ".conn3xignore": patterns,
    ".gitignore": patterns,
  });
  const git = (...args: readonly string[]): string =>
    execFileSync("git", ["-c", "core.excludesFile=", ...args], { cwd: directory, encoding: "utf8" });
  git("init", "-q");
  const ignored = git("check-ignore", ...names)
    .trim()
    .split("\n");
  await loadOnWorker(await loadProject(directory));
  const isRefused = (name: string): boolean => {
    try {
      return readRegularSync(name) === undefined;
    } catch {
      return true;
    }
  };
  expect(names.filter(isRefused)).toEqual(ignored);
});

test("a module below an excluded directory is bundled, except for the files that a pattern names", async () => {
  const root = writeFiles({
    "site/main.tf": 'module "a" { source = "./vendor/a" }\nmodule "b" { source = "../b" }\n',
    "site/.conn3xignore": ".*\n/vendor/\n*.log\n./notes\n../b/draft\n",
    "site/vendor/a/main.tf": "# inner module",
    "b/main.tf": "# outer module",
    ...Object.fromEntries(
      ["site/notes", "site/vendor/other", "site/vendor/a/a.log", "b/.env", "b/draft"].map((name) => [
        name,
        "confidential",
      ]),
    ),
  });
  await store(await loadProject(join(root, "site")));
  expect(readBackend()).toMatch(/# outer module.*# inner module/s);
  expect(readBackend()).not.toContain("confidential");
});

test.each<[string, Record<string, string>]>([
  ["configuration-file-not-bundled", { ".conn3xignore": "main.*\n" }],
  ["private-key-in-bundle", { "key.tf": `locals { key = ${JSON.stringify(sshKey)} }\n` }],
  ["private-key-in-bundle", { ".conn3x/modules/base/id": sshKey }],
  ["invalid-ignore-pattern", { ".conn3xignore": "[a\n" }],
  ["invalid-ignore-pattern", { ".conn3xignore": "*.{pem,log}\n" }],
  ["bundle-file-unreadable", { ".conn3xignore": "!../missing\n" }],
])("the client reports %s and stores nothing", async (code, files) => {
  const client = await loadProject(writeFiles({ "main.tf": "", ...files }));
  expect(await getRefusal(store(client))).toMatch(new RegExp(`^${code}:`));
  expect(stored.size).toBe(0);
});

test("the client names the file that exceeds the size limit", async () => {
  const directory = writeFiles({ "main.tf": "", "images/disk.img": "" });
  truncateSync(join(directory, "images/disk.img"), 65 * 2 ** 20);
  expect(await getRefusal(store(await loadProject(directory)))).toMatch(
    /^bundle-too-large:.* images\/disk\.img/,
  );
});
