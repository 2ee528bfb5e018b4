/**
 * The output of OpenTofu and Terraform must not depend on a sensitive value. Otherwise, the value can be read from it
 * or guessed offline. These tests run the same commands with two secrets and compare the output, which finds copies,
 * digests and sizes alike.
 */

import { appendFileSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test, vi } from "vitest";
import { copyIds } from "../support/copy-ids.ts";
import { bundleProgram, type Program } from "../support/program.ts";
import { type Engine, findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";
import type { RunResult, Workspace } from "./workspace.ts";

vi.setConfig({ testTimeout: 180_000, hookTimeout: 120_000 });

const open = providerWorkspaces();
let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
});

/**
 * The steps that are applied, as name, kind and settings. `SECRET` stands for the sensitive variable. The edited file
 * comes first, because the provider compares only the first object with the plan before it writes.
 */
const applied = [
  ["edited", "file", 'content = "public\\n"; mode = "0644"'],
  ["text", "file", 'content = "SECRET"'],
  ["binary", "file", 'content_base64 = base64encode("SECRET")'],
  ["private", "file", 'content = "SECRET"; mode = "0600"'],
  ["parts", "fragments", 'parts = { a = "public", b = "SECRET" }'],
  ["line", "line", 'line = "password SECRET"; create = true'],
  ["pattern", "line", 'line = "password SECRET"; regexp = "^password SECRET"; create = true'],
  ["block", "block", 'name = "a"; content = "SECRET"; create = true'],
  ["ini", "ini", 'section = "a"; key = "b"; value = "SECRET"; create = true'],
  ["edit", "line", 'path = "ROOT/edited"; line = "password SECRET"'],
  ["edited_private", "file", 'content = "public\\n"; mode = "0600"'],
  ["edit_private", "line", 'path = "ROOT/edited_private"; line = "password SECRET"'],
  ["tree", "tree", 'path = "ROOT/copied"; source = "source"'],
  ["edit_tree", "line", 'path = "ROOT/copied/file"; line = "password SECRET"'],
  ["replace", "replace", 'path = "ROOT/block"; regexp = "xSECRET"; replacement = "y"'],
  ["wait", "wait_for", 'command = "true SECRET"'],
  ["command", "command", 'run = "true SECRET"; triggers = { a = "SECRET" }'],
  ["copy", "file", "content = step.text.sha256"],
] as const;

/** The steps that are only planned, because applying them would change this machine or need a server. */
const planned = [
  // An earlier change defers the checks of the host, which may lack systemd.
  ["limits", "limits", 'name = "conn3x-test"; domain = "root"; soft = { nofile = 1024 }'],
  [
    "timer",
    "timer",
    'name = "conn3x-test"; command = "true"; environment = { A = "SECRET" }; on_calendar = "daily"',
  ],
  [
    "cron",
    "cron",
    'name = "conn3x-test"; command = "true"; environment = { A = "SECRET" }; schedule = "@daily"',
  ],
  ["download", "download", 'url = "https://127.0.0.1:1/SECRET"; checksum = "sha256:${sha256("SECRET")}"'],
  ["archive", "archive", 'url = "https://127.0.0.1:1/SECRET.tar"; checksum = "sha256:${sha256("a")}"'],
  ["request", "http_request", 'url = "http://127.0.0.1:1/SECRET"; body = "{}"'],
] as const;

type Step = readonly [name: string, kind: string, settings: string];

const kindsWithPath = ["file", "fragments", "line", "block", "ini", "download", "archive"];

function circuit(root: string, steps: readonly Step[], rest = ""): string {
  const blocks = steps.map(([name, kind, settings]) => {
    const path =
      kindsWithPath.includes(kind) && !settings.startsWith("path") ? `path = "ROOT/${name}"; ` : "";
    return `step "${name}" {\n${kind} {\n${(path + settings).replaceAll("; ", "\n")}\n}\n}`;
  });
  return `variable "secret" {\nsensitive = true\n}
circuit "web" {\nhosts = { a = "localhost" }\nssh { transport = "local" }\n${blocks.join("\n")}\n}\n${rest}\n`
    .replaceAll("SECRET", "${var.secret}")
    .replaceAll("ROOT", root);
}

async function compile(workspace: Workspace, text: string): Promise<void> {
  workspace.write("main.circuit.hcl", text);
  const compiled = await program.run(["compile"], { cwd: workspace.directory });
  expect(compiled, compiled.stderr).toMatchObject({ status: 0 });
}

/** Returns the sorted lines of the output, without the directory, durations, and the random revisions and IDs of copies. */
function normalize({ directory }: Workspace, { status, stdout, stderr }: RunResult): readonly string[] {
  expect(status, stdout + stderr).toBe(0);
  return (stdout + stderr)
    .replaceAll(directory, "")
    .replace(/after \d+s|(?<=revision.*)"[0-9a-f]{16}"/g, "")
    .replace(copyIds, "")
    .split("\n")
    .filter((line) => !line.includes(": Still "))
    .sort();
}

/** Creates, changes after drift, and destroys the steps. Returns the output of each command. */
async function runLifeCycle(engine: Engine, secret: string) {
  const workspace = open(engine, { "source/file": "public\n" });
  const root = join(workspace.directory, "host");
  mkdirSync(root);
  await compile(workspace, circuit(root, applied));
  const create = normalize(workspace, await workspace.apply(`-var=secret=${secret}`));
  expect(readFileSync(join(root, "edited"), "utf8")).toContain(secret);
  for (const name of readdirSync(root))
    appendFileSync(join(root, name === "copied" ? "copied/file" : name), "\n# drift\n");
  const update = normalize(workspace, await workspace.apply(`-var=secret=new${secret}`));
  const destroy = normalize(workspace, await workspace.destroy(`-var=secret=new${secret}`));
  return { create, update, destroy };
}

async function planCreation(engine: Engine, secret: string) {
  const workspace = open(engine, {});
  await compile(workspace, circuit(workspace.directory, planned));
  return normalize(workspace, await workspace.run(["plan", "-no-color", `-var=secret=${secret}`]));
}

const secrets = ["hunter2", "correct-horse"];

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("prints the same for any secret when it creates, updates and destroys steps", async () => {
    const [first, second] = await Promise.all(secrets.map((secret) => runLifeCycle(engine, secret)));
    expect(first).toEqual(second);
  });

  test("prints the same for any secret when it plans system settings", async () => {
    const [first, second] = await Promise.all(secrets.map((secret) => planCreation(engine, secret)));
    expect(first).toEqual(second);
  });

  test("keeps references to the hash of public content usable", async () => {
    const workspace = open(engine, { "terraform.tfvars": 'secret = "hunter2"' });
    const steps = [
      ["public", "file", 'content = "abc"'],
      ["text", "file", 'content = "SECRET"'],
      ["copy", "file", "content = step.public.sha256"],
    ] as const;
    const rest = `
output "direct" { value = conn3x_file.web__public["a"].sha256 }
output "loop" { value = { for name, file in conn3x_file.web__public : name => "is \${file.sha256}" } }
output "splat" { value = one(values(conn3x_file.web__public)[*].sha256) }
output "legacy_splat" { value = [for file in conn3x_file.web__public : file].*.sha256[0] }
output "is_splat_hidden" { value = issensitive(one(values(conn3x_file.web__text)[*].sha256)) }
output "is_hidden" { value = issensitive(conn3x_file.web__text["a"].sha256) }`;
    await compile(workspace, circuit(workspace.directory, steps, rest));
    const conn3x = async (...args: string[]) => {
      const result = await program.run(args, { cwd: workspace.directory });
      expect(result, result.stdout + result.stderr).toMatchObject({ status: 0 });
      return result.stdout;
    };
    const planNothing = async (...args: string[]) => {
      const result = await workspace.run(["plan", "-no-color", "-detailed-exitcode", ...args]);
      expect(result, result.stdout + result.stderr).toMatchObject({ status: 0 });
    };
    await conn3x("apply", "-auto-approve");
    await planNothing("-refresh=false");
    await planNothing();

    // The SHA-256 hash of "abc", from FIPS 180-2.
    const hash = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
    const { stdout } = await workspace.apply();
    for (const line of [
      `direct = "${hash}"`,
      `"a" = "is ${hash}"`,
      "is_hidden = true",
      `\nsplat = "${hash}"`,
      `legacy_splat = "${hash}"`,
      "is_splat_hidden = true",
    ])
      expect(stdout).toContain(line);
    await conn3x("plan", "-detailed-exitcode");
    await conn3x("plan", "-detailed-exitcode", `-engine=${engine.program}`);
    expect(await conn3x("state", "show", 'conn3x_file.web__public["a"]')).toContain(hash);
  });
});
