/** Checks that plain OpenTofu and Terraform refuse to plan compiled files that no longer match their sources. */
import { execFileSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { builtProgram } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";
import type { Workspace } from "./workspace.ts";

const open = providerWorkspaces();

const circuit = (name: string): string => `circuit "${name}" {
  hosts = { here = "localhost" }
  concurrent = true
  ssh { transport = "local" }
  step "note" {
    file {
      path    = "\${abspath(path.root)}/${name}.txt"
      content = "note"
    }
  }
}
`;

async function compile(
  { directory }: Pick<Workspace, "directory">,
  ...args: readonly string[]
): Promise<void> {
  expect(await builtProgram.run(["compile", ...args], { cwd: directory })).toMatchObject({ status: 0 });
}

/** Runs an engine command, and returns its exit status and the problems that the checks of the compiled files report. */
async function check(workspace: Workspace, ...args: readonly string[]) {
  const { status, stderr } = await workspace.run([...args, "-no-color"]);
  const messages = stderr.replace(/\s+/g, " ").matchAll(/: The compiled files are out of date: (.*?)\. Run/g);
  return [status, ...new Set([...messages].flatMap((match) => match[1]!.split(", ")).sort())];
}

const edit = (workspace: Workspace, name: string, change: (text: string) => string): void =>
  workspace.write(name, change(readFileSync(join(workspace.directory, name), "utf8")));
const remove = ({ directory }: Workspace, name: string): void => rmSync(join(directory, name));

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("reports changed, deleted and new circuit files until they are compiled", async () => {
    const workspace = open(engine, { "a.circuit.hcl": circuit("a"), "b.circuit.hcl": circuit("b") });
    await compile(workspace);
    edit(workspace, "a.circuit.hcl", (text) => text.replace('"note"\n', '"edited"\n'));
    remove(workspace, "b.circuit.hcl");
    for (const name of ["a", "c"]) workspace.write(`${name}.circuit.hcl.json`, "{}");
    expect(await check(workspace, "apply", "-auto-approve")).toEqual([
      1,
      "a.circuit.hcl was changed",
      "a.circuit.hcl.json is new",
      "b.circuit.hcl was deleted",
      "c.circuit.hcl.json is new",
    ]);
    remove(workspace, "a.circuit.hcl.json");
    await compile(workspace);
    expect(await check(workspace, "plan")).toEqual([0]);
  });

  test("checks a Git module, unless it is published without its sources", async () => {
    const workspace = open(engine, { "remote/web/main.circuit.hcl": circuit("web") });
    const repository = join(workspace.directory, "remote");
    const publish = async (): Promise<void> => {
      const git = (...args: string[]) =>
        execFileSync("git", [
          "-C",
          repository,
          "-c",
          "user.name=t",
          "-c",
          "user.email=t@example.com",
          ...args,
        ]);
      git("init", "-q");
      git("add", "-A");
      git("commit", "-qm", "publish");
      expect((await workspace.run(["get", "-update"])).status).toBe(0);
    };
    workspace.write(
      "main.tf",
      `module "web" {\n  source = "git::file://${repository}//web"\n  count = 1\n}\n`,
    );
    await compile({ directory: join(repository, "web") });
    edit(workspace, "remote/web/main.circuit.hcl", (text) => `${text}\n`);
    await publish();
    expect(await check(workspace, "plan")).toEqual([
      1,
      ".terraform/modules/web/web/main.circuit.hcl was changed",
    ]);
    remove(workspace, "remote/web/main.circuit.hcl");
    await publish();
    expect(await check(workspace, "plan")).toEqual([0]);
  });

  test.each(["hcl", "json"])(
    "accepts CRLF, a byte order mark and unusual names in %s output",
    async (format) => {
      const name = "my ${site}.v2.circuit.hcl";
      const workspace = open(engine, {
        [name]: `\ufeff# cafe\u0301\n${circuit("a")}`,
        ".#backup.circuit.hcl": "",
      });
      await compile(workspace, `-format=${format}`);
      for (const file of [name, name.replace(/hcl$/, format === "hcl" ? "tf" : "tf.json")])
        edit(workspace, file, (text) => text.replaceAll("\n", "\r\n"));
      expect(await check(workspace, "validate")).toEqual([0]);
      await compile(workspace, `-format=${format}`, "-check");
      edit(workspace, name, (text) => `${text}#`);
      expect(await check(workspace, "validate")).toEqual([1, `${name} was changed`]);
    },
  );

  test("stops every kind of plan, but applies a saved plan and leaves no trace in the state", async () => {
    const workspace = open(engine, { "a.circuit.hcl": circuit("a") });
    await compile(workspace);
    expect((await workspace.plan()).status).toBe(2);
    remove(workspace, "a.circuit.hcl");
    expect((await workspace.apply("tfplan")).status).toBe(0);
    expect(readFileSync(join(workspace.directory, "terraform.tfstate"), "utf8")).not.toContain(
      "conn3x_a_checksum",
    );
    for (const option of ["-target=conn3x_file.a__note", "-destroy", "-refresh-only"])
      expect(await check(workspace, "plan", option), option).toEqual([1, "a.circuit.hcl was deleted"]);
  });

  test("checks the output of -out against its sources, if they exist", async () => {
    const workspace = open(engine, { "a.circuit.hcl": circuit("a") });
    await compile(workspace, "-out=build");
    expect(await check(workspace, "-chdir=build", "plan")).toEqual([0]);
    edit(workspace, "a.circuit.hcl", (text) => `${text}\n`);
    expect(await check(workspace, "-chdir=build", "plan")).toEqual([1, "../a.circuit.hcl was changed"]);
    remove(workspace, "a.circuit.hcl");
    expect(await check(workspace, "-chdir=build", "plan")).toEqual([0]);
  });
});
