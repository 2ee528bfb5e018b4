/** @module Runs many projects with Ansible and their translations with Conn3x, in as few processes as possible. */
import { mkdirSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { builtProgram } from "../../support/program.ts";
import { runInReusedProcess, stopReusedProcesses } from "../../support/reused-cli.ts";
import type { TestProject } from "./generate-project.ts";

/** The number of projects for one Ansible process. Each task gets slower as the inventory grows. */
const batchSize = 25;

type Files = Readonly<Record<string, string>>;

interface Comparison {
  readonly name: string;
  /** The most severe result of a task in the report. A project with a manual task does not run. */
  readonly status: "translated" | "different" | "manual";
  readonly expected?: Files;
  readonly actual?: Files;
  /** The output of the apply if it failed. */
  readonly error?: string | undefined;
}

/** Returns the files that a run has written, and deletes them. */
function takeFiles(directory: string): Files {
  const out = join(directory, "out");
  const files = readdirSync(out).map((name) => [name, readFileSync(join(out, name), "utf8")] as const);
  for (const [name] of files) rmSync(join(out, name));
  return Object.fromEntries(files);
}

async function migrate(root: string, { name, files }: TestProject): Promise<Comparison["status"]> {
  const directory = join(root, name);
  mkdirSync(join(directory, "out"), { recursive: true });
  const variables = { [`group_vars/${name}.yml`]: `out: ${directory}/out/{{ inventory_hostname }}-\n` };
  for (const [path, text] of Object.entries({ ...files, ...variables })) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
  const options = [`-inventory=${name}/hosts.yml`, `-out=${name}/conn3x`, "-plays=circuits"];
  const { status, output } = await runInReusedProcess(root, [
    "migrate",
    "ansible",
    `${name}/site.yml`,
    ...options,
  ]);
  if (output.includes("\nManual work")) return "manual";
  if (status !== 0) throw new Error(`Failed to migrate ${directory}:\n${output}`);
  return /\n(Routine d|D)ifferences/.test(output) ? "different" : "translated";
}

async function runAnsible(ansible: string, root: string, projects: readonly TestProject[]): Promise<void> {
  const env = {
    HOME: root,
    LC_ALL: "C.UTF-8",
    ANSIBLE_ACTION_PLUGINS: join(import.meta.dirname, "actions"),
    ANSIBLE_INTERNAL_POLL_INTERVAL: "0.005",
    ANSIBLE_PIPELINING: "1",
    ANSIBLE_PYTHON_INTERPRETER: join(dirname(realpathSync(ansible)), "python"),
    ANSIBLE_REMOTE_TMP: join(root, "tmp"),
    // Otherwise each task searches all inventories for files of variables.
    ANSIBLE_RUN_VARS_PLUGINS: "start",
    PYTHONDONTWRITEBYTECODE: "1",
  };
  for (let rest = projects; rest.length > 0;) {
    const { selection } = rest[0]!;
    const names = rest
      .filter((one) => one.selection === selection)
      .slice(0, batchSize)
      .map(({ name }) => name);
    rest = rest.filter(({ name }) => !names.includes(name));
    const args = [
      ...(selection ? [`--${selection}`] : []),
      ...names.map((name) => `--inventory=${name}/hosts.yml`),
      ...names.map((name) => `${name}/site.yml`),
    ];
    const { status, stdout, stderr } = await builtProgram.spawn(ansible, args, { cwd: root, env });
    if (status !== 0) throw new Error(`Ansible failed:\n${stdout.slice(-6000)}${stderr}`);
  }
}

/** Writes each project to a directory below `root`, and returns the files that both tools create for it. */
export async function compareProjects(
  ansible: string,
  root: string,
  projects: readonly TestProject[],
): Promise<readonly Comparison[]> {
  const migrated = [];
  for (const project of projects) migrated.push({ ...project, status: await migrate(root, project) });
  // A migration forbids its process to start programs.
  stopReusedProcesses();
  await runAnsible(
    ansible,
    root,
    migrated.filter(({ status }) => status !== "manual"),
  );
  const comparisons: Comparison[] = [];
  for (const { name, status, selection } of migrated) {
    if (status === "manual") {
      comparisons.push({ name, status });
      continue;
    }
    const directory = join(root, name);
    const expected = takeFiles(directory);
    const options = selection ? [`-${selection}`] : [];
    const run = await runInReusedProcess(join(directory, "conn3x"), ["apply", "-auto-approve", ...options]);
    comparisons.push({
      name,
      status,
      expected,
      actual: takeFiles(directory),
      error: run.status === 0 ? undefined : run.output,
    });
  }
  stopReusedProcesses();
  return comparisons;
}
