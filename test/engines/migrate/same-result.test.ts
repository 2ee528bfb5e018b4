/** Runs a project with Ansible and its translation with Conn3x, and compares the files that both create. */

import { execSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { builtProgram } from "../../support/program.ts";
import { findEngines } from "../engine.ts";
import { findTestProgram } from "../programs.ts";
import { collectionProject } from "./collection-project.ts";
import { copyProject, prepareCopyDestination, prepareCopySources } from "./copy-project.ts";
import { keywordProject, vaultedValue, vaultPassword } from "./keyword-project.ts";
import { project } from "./project.ts";
import { resultsProject } from "./results-project.ts";

const ansible = findTestProgram("ansible-playbook");
const [tofu] = findEngines();
const cwd = mkdtempSync(join(tmpdir(), "conn3x-migrate-"));
afterAll(() => rmSync(cwd, { recursive: true }));

function readTree(root: string): Record<string, string> {
  const describe = (path: string, stats = statSync(path)) =>
    `${stats.mode.toString(8)} ${stats.isFile() ? readFileSync(path, "utf8") : ""}`;
  return Object.fromEntries(readdirSync(root).map((name) => [name, describe(join(root, name))]));
}

async function conn3x(...args: readonly string[]): Promise<string> {
  const { status, stdout, stderr } = await builtProgram.run(args, { cwd });
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}

function writeProject(directory: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, directory, name)), { recursive: true });
    writeFileSync(join(cwd, directory, name), text);
  }
}

writeProject(".", project);
writeProject("keywords", keywordProject);

async function runAnsible(
  args: readonly string[],
  expectedStatus = 0,
  extraEnv = {},
  root = mkdtempSync(join(cwd, "ansible-")),
): Promise<Record<string, string>> {
  const env = {
    ...extraEnv,
    HOME: cwd,
    LC_ALL: "C.UTF-8",
    ANSIBLE_REMOTE_TMP: join(cwd, "tmp"),
    ANSIBLE_PIPELINING: "1",
    ANSIBLE_PYTHON_INTERPRETER: join(dirname(realpathSync(ansible!)), "python"),
  };
  const { status, stdout, stderr } = await builtProgram.spawn(ansible!, ["-e", `root=${root}`, ...args], {
    cwd,
    env,
  });
  expect(status, stdout + stderr).toBe(expectedStatus);
  return readTree(root);
}

let expected: Promise<Record<string, string>> | undefined;

async function compareWithAnsible(
  name: string,
  engine: readonly string[],
  ...options: readonly string[]
): Promise<void> {
  expected ??= runAnsible(["-i", "inventory/hosts", "site.yml"]);
  const files = await expected;
  const root = mkdtempSync(join(cwd, `${name}-`));
  await conn3x("migrate", "ansible", "site.yml", "-inventory", "inventory/hosts", "-out", name, ...options);
  await conn3x(`-chdir=${name}`, "fmt", "-check", "-recursive");
  await conn3x(`-chdir=${name}`, "apply", ...engine, "-auto-approve", "-var", `root=${root}`);
  expect(readTree(root)).toEqual(files);
  expect(await conn3x(`-chdir=${name}`, "plan", ...engine, "-var", `root=${root}`)).toContain("No changes.");
}

test.skipIf(!ansible)(
  "the translation creates the same files as Ansible, and converges",
  { timeout: 300_000 },
  () => compareWithAnsible("embedded", []),
);

test.skipIf(!ansible || !tofu)("OpenTofu does the same with -inputs=all", { timeout: 300_000 }, () =>
  compareWithAnsible("tofu", [`-engine=${tofu!.program}`], "-inputs=all"),
);

test.skipIf(!ansible || !tofu)(
  "both engines plan loops over secrets, repeated items and results, and pass results to other plays",
  { timeout: 300_000 },
  async () => {
    writeProject("results", resultsProject);
    const env = { ANSIBLE_CONFIG: "results/ansible.cfg" };
    const args = ["--inventory=results/hosts", "--vault-password-file=results/password", "results/site.yml"];
    const files = await runAnsible(args, 0, env);
    const migration = await builtProgram.run(
      ["migrate", "ansible", "-out=looped", "-plays=circuits", ...args],
      { cwd, env },
    );
    expect(migration.status, migration.stdout + migration.stderr).toBe(0);
    for (const engine of [[], [`-engine=${tofu!.program}`]]) {
      const root = mkdtempSync(join(cwd, "results-"));
      const options = [`-state=${root}.tfstate`, `-var=root=${root}`, `-var=vault_password=${vaultPassword}`];
      // OpenTofu cannot follow `sequential`, and its error advises removing the setting.
      const loops = join(cwd, "looped/modules/loops/loops.circuit.hcl");
      if (engine.length > 0)
        writeFileSync(loops, readFileSync(loops, "utf8").replace(/^ *sequential += true\n/gm, ""));
      const output = await conn3x("-chdir=looped", "apply", "-auto-approve", ...engine, ...options);
      expect(readTree(root)).toEqual(files);
      expect(output).toContain(`["${root}/account-a"]`);
      expect(output).not.toContain(vaultedValue);
    }
  },
);

test.skipIf(!ansible)(
  "procedures follow serial, run_once, delegate_to, until, rescue and always",
  { timeout: 300_000 },
  async () => {
    const [playbook, inventory] = ["keywords/procedures.yml", "keywords/inventory/hosts"];
    const files = await runAnsible(["-i", inventory, playbook], 2);
    const root = mkdtempSync(join(cwd, "procedures-"));
    await conn3x(
      "migrate",
      "ansible",
      playbook,
      "-inventory",
      inventory,
      "-plays=procedures",
      "-out=procedures",
    );
    const options = ["-auto-approve", "-var", `root=${root}`];
    for (const name of ["rolling", "once", "delegated"])
      await conn3x("-chdir=procedures", "procedure", ...options, name);
    const failed = await builtProgram.run(["-chdir=procedures", "procedure", ...options, "failing"], { cwd });
    expect(failed.status).toBe(1);
    expect(readTree(root), failed.stdout + failed.stderr).toEqual(files);
  },
);

test.skipIf(!ansible)(
  "a circuit skips the same tasks as Ansible, and keeps a vaulted inventory value out of its files",
  { timeout: 300_000 },
  async () => {
    const [playbook, inventory] = ["keywords/circuit.yml", "keywords/secrets/hosts"];
    const password = "keywords/password";
    const files = await runAnsible(["-i", inventory, "--vault-password-file", password, playbook]);
    const root = mkdtempSync(join(cwd, "circuit-"));
    await conn3x(
      "migrate",
      "ansible",
      playbook,
      "-inventory",
      inventory,
      "-vault-password-file",
      password,
      "-out=circuit",
    );
    const variables = ["-var", `root=${root}`, "-var", `vault_password=${vaultPassword}`];
    const output = await conn3x("-chdir=circuit", "apply", "-auto-approve", ...variables);
    expect(readTree(root)).toEqual(files);
    const written = readdirSync(join(cwd, "circuit"), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => readFileSync(join(parentPath, name), "utf8"))
      .join("\n");
    expect(written).toContain('"lineage"');
    expect(written.match(/secret_content += /g)).toHaveLength(2);
    expect(written + output).not.toContain(vaultedValue);
  },
);

test.skipIf(!ansible)(
  "translates collections and lookups, and applies nothing until the placeholders are filled in",
  { timeout: 300_000 },
  async () => {
    writeProject("shop", collectionProject);
    const env = { ANSIBLE_CONFIG: "shop/ansible.cfg", SHOP_TOKEN: "exported-token" };
    const files = await runAnsible(["-i", "shop/hosts", "shop/site.yml"], 0, env);
    const root = mkdtempSync(join(cwd, "collection-"));
    await builtProgram.run(
      ["migrate", "ansible", "shop/site.yml", "-inventory=shop/hosts", "-out=collection"],
      { cwd, env },
    );
    const main = join(cwd, "collection/main.circuit.hcl");
    const variables = [
      `root=${root}`,
      "lookup_password_secrets_db=stored-password",
      "lookup_env_SHOP_TOKEN=exported-token",
    ];
    const apply = ["-chdir=collection", "apply", "-auto-approve", ...variables.map((one) => `-var=${one}`)];
    const edit = (pattern: RegExp, replacement: string) =>
      writeFileSync(main, readFileSync(main, "utf8").replace(pattern, replacement));
    edit(/manual \{[^}]*\}/, 'query { run = "echo a b" }');
    edit(/manual\([^()]*\| shout[^()]*\)/, "upper(host.vars.tier)");
    const refused = await builtProgram.run(apply, { cwd });
    expect(refused.stdout + refused.stderr).toContain('Untranslated value "manual_answer"');
    expect(readTree(root)).toEqual({});
    edit(/(?<=manual_answer += )manual\([^()]*\)/, "{ text = step.ping.stdout }");
    const output = await conn3x(...apply);
    expect(readTree(root)).toEqual(files);
    const written = readdirSync(dirname(main), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => readFileSync(join(parentPath, name), "utf8"));
    expect(written + output).not.toMatch(/stored-password|exported-token/);
  },
);

test.skipIf(!ansible || process.getuid?.() !== 0)(
  "copied directories get the same owners and modes, and adopting Ansible's result changes none",
  { timeout: 300_000 },
  async () => {
    writeProject("copies", copyProject);
    execSync(prepareCopySources, { cwd: join(cwd, "copies/files") });
    const createRoot = () => {
      const root = mkdtempSync(join(cwd, "copies-"));
      execSync(prepareCopyDestination, { cwd: root });
      return root;
    };
    const describe = (root: string) =>
      String(execSync("(find . -printf '%p %y %m %u %g\\n'; grep -r . .) | sort", { cwd: root }));
    const [configured, bare] = [createRoot(), createRoot()];
    await Promise.all([
      runAnsible(["-i", "copies/hosts", "copies/site.yml"], 0, {}, configured),
      conn3x("migrate", "ansible", "copies/site.yml", "-inventory=copies/hosts", "-out=copied"),
    ]);
    const result = describe(configured);
    for (const root of [bare, configured]) {
      const options = [`-state=${root}.tfstate`, `-var=root=${root}`];
      const adoption = root === configured ? ["-adopt"] : [];
      await conn3x("-chdir=copied", "apply", "-auto-approve", ...adoption, ...options);
      expect(describe(root)).toBe(result);
      expect(await conn3x("-chdir=copied", "plan", ...options)).toContain("No changes.");
    }
  },
);
