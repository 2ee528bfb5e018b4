/** Runs a project with Ansible and its translation with Conn3x, and compares the files that both create. */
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
import { findTestProgram } from "../programs.ts";
import { project } from "./project.ts";

const ansible = findTestProgram("ansible-playbook");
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

async function runAnsible(): Promise<Record<string, string>> {
  for (const [name, text] of Object.entries(project)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  const root = mkdtempSync(join(cwd, "ansible-"));
  const env = {
    HOME: cwd,
    LC_ALL: "C.UTF-8",
    ANSIBLE_REMOTE_TMP: join(cwd, "tmp"),
    ANSIBLE_PIPELINING: "1",
    ANSIBLE_PYTHON_INTERPRETER: join(dirname(realpathSync(ansible!)), "python"),
  };
  const { status, stdout, stderr } = await builtProgram.spawn(
    ansible!,
    ["-i", "inventory/hosts", "-e", `root=${root}`, "site.yml"],
    { cwd, env },
  );
  expect(status, stdout + stderr).toBe(0);
  return readTree(root);
}

let expected: Promise<Record<string, string>> | undefined;

async function compareWithAnsible(name: string, engine: readonly string[]): Promise<void> {
  expected ??= runAnsible();
  const files = await expected;
  const root = mkdtempSync(join(cwd, `${name}-`));
  await conn3x("migrate", "ansible", "site.yml", "-inventory", "inventory/hosts", "-out", name);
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

test.skipIf(!ansible)("OpenTofu does the same", { timeout: 300_000, tags: ["exhaustive"] }, () =>
  compareWithAnsible("tofu", ["-engine=tofu"]),
);
