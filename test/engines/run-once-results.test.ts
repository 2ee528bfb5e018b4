/** Checks that a `run_once` command keeps its result when it moves to another host (rule C26), with the guide's example. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith, type Runner } from "./apply-with.ts";
import { findEngines } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

const guide = readFileSync(join(import.meta.dirname, "../../docs/guides/commands.md"), "utf8");
/** The steps of the example, with one password file for each address. */
const steps = /### Generate a password once.*?hosts = .*?\n(.*?)\}\n```/s
  .exec(guide)![1]!
  .replace("/etc/shop.password", "${path.cwd}/${host.address}.password");

/** @param hosts the hosts as `NAME=ADDRESS`. Each address has its own `host_id`. */
function circuit(hosts: string, body = steps): string {
  const list = hosts.replace(/(\w+)=(\w+)/g, '$1 = { address = "$2", host_id = "$2" },');
  return `circuit "shop" {\nhosts = { ${list} }\nssh { transport = "local" }\n${body}\n}\n`;
}

describe.each(findEngines())("$name", { timeout: 300_000 }, (engine) => {
  async function deploy(runner: Runner, body = steps) {
    const workspace = open(engine, { "app/main.circuit.hcl": `circuit "app" {\n${steps}}\n` });
    const run = async (runner: Runner, text: string, status = 0, ...options: readonly string[]) => {
      const output = await applyWith(program, engine, workspace, runner)(text, status, ...options);
      return output.replace(/[\s│]+/g, " ");
    };
    const read = (name: string): string | undefined => {
      const path = join(workspace.directory, name);
      return existsSync(path) ? readFileSync(path, "utf8") : undefined;
    };
    await run(runner, circuit("b=m1 c=m2 d=m3", body));
    const password = read("m3.password");
    expect(password).toHaveLength(33);
    const destroy = async (...options: readonly string[]) => {
      const args = ["destroy", "-auto-approve", ...options];
      if (runner === "driven") args.push(`-engine=${engine.program}`);
      const { status, stdout, stderr } = await program.run(args, { cwd: workspace.directory });
      expect(status, stdout + stderr).toBe(0);
    };
    return { run, read, destroy, password };
  }

  describe.each(["embedded", "driven"] as const)("%s", (runner) => {
    test.each([
      ["its host leaves", "c=m2 d=m3", steps],
      ["its host gets another name and address", "a=m4 c=m2 d=m3", steps],
      ["another host comes first in a rollout", "a=m4 b=m1 c=m2 d=m3", `rollout { batch = 2 }\n${steps}`],
      ["its host leaves a module", "c=m2 d=m3", 'module "app" { source = "./app" }'],
    ])("keeps the password when %s", async (_, hosts, body) => {
      const { run, read, password } = await deploy(runner, body);
      const output = await run(runner, circuit(hosts, body));
      expect(output).toContain("moved from host b; keeps its result");
      expect(output).not.toContain("run again");
      for (const address of hosts.match(/m\d/g)!) expect(read(`${address}.password`)).toBe(password);
      expect(await run(runner, circuit(hosts, body))).toContain("No changes");
    });

    test("keeps the password when a run selects only the host that leaves", async () => {
      const { run, read, password } = await deploy(runner);
      await run(runner, circuit("c=m2 d=m3"), 0, "-limit=b");
      expect(await run(runner, circuit("c=m2 d=m3"))).toContain("No changes");
      expect([read("m1.password"), read("m3.password")]).toEqual([undefined, password]);
    });

    test("keeps the password when its host is destroyed before it leaves", async () => {
      const { run, read, destroy, password } = await deploy(runner);
      await destroy("-limit=b");
      await run(runner, circuit("c=m2 d=m3"));
      expect([read("m1.password"), read("m3.password")]).toEqual([undefined, password]);
      await destroy("-limit=c,d");
      expect(read("terraform.tfstate")).not.toContain("sensitive_stdout");
    });

    test("runs an edited command on the new host", async () => {
      const { run, read } = await deploy(runner);
      const edited = steps.replace("head -c 24 /dev/urandom | base64", "printf ${host.name}");
      expect(await run(runner, circuit("c=m2 d=m3", edited))).toContain("will run again, on c instead of b");
      expect(read("m3.password")).toBe("c");
    });

    test("moves the objects of other steps, and the work of a guarded command", async () => {
      const path = (suffix: string) => `\${path.cwd}/\${host.address}.${suffix}`;
      const body = `${steps}
        step "seed" {\nrun_once = true\nfile {\npath = "${path("seed")}"\ncontent = "x"\n}\n}
        step "init" {\nrun_once = true\ncommand {\nrun = "touch ${path("init")}"\ncreates = "${path("init")}"\n}\n}`;
      const { run, read, password } = await deploy(runner, body);
      const output = await run(runner, circuit("c=m2 d=m3", body));
      expect(output).toContain('"seed", "init" will run again, on c instead of b');
      const files = ["m1.seed", "m2.seed", "m2.init", "m3.password"].map(read);
      expect(files).toEqual([undefined, "x", "", password]);
    });
  });

  test.each(["embedded", "driven", "plain"] as const)(
    "keeps the password, but repeats other commands, when the machine is replaced (%s)",
    async (runner) => {
      const seed = 'run = "echo x >>${path.cwd}/seeded"';
      const body = `${steps}step "seed" {\nrun_once = true\ncommand {\n${seed}\n}\n}`;
      const { run, read, password } = await deploy(runner, body);
      const replaced = circuit("b=m4 c=m2 d=m3", body);
      await run(runner, replaced);
      expect(["m4.password", "m3.password", "seeded"].map(read)).toEqual([password, password, "x\nx\n"]);
      expect(await run(runner, replaced)).toContain("No changes");
    },
  );

  test("keeps the password under -engine when a renamed or new host changes the order", async () => {
    const { run, read, password } = await deploy("driven");
    await run("driven", circuit("z=m1 c=m2 d=m3"));
    await run("driven", circuit("a=m4 z=m1 c=m2 d=m3"));
    expect([read("m4.password"), read("m3.password")]).toEqual([password, password]);
  });

  test("keeps the password under -engine when the apply creates the new first host", async () => {
    const { run, read, password } = await deploy("driven");
    const hosts = circuit("a=m4 d=m3").replaceAll('"m4"', "terraform_data.machine.output");
    const output = await run("driven", `${hosts}resource "terraform_data" "machine" { input = "m4" }\n`);
    expect(output).toContain("password on a: Skipped (not needed)");
    expect([read("m4.password"), read("m3.password")]).toEqual([password, password]);
  });

  test("refuses to lose the password under -engine without a refresh", async () => {
    const { run, read, password } = await deploy("driven");
    expect(await run("driven", circuit("c=m2 d=m3"), 1, "-refresh=false")).toContain("would lose its result");
    expect(read("m3.password")).toBe(password);
  });

  test.each([
    ["", steps],
    [" in a rollout", `rollout { batch = "100%" }\n${steps}`],
  ])("refuses a direct run that would make a new password%s, until -engine has moved it", async (_, body) => {
    const { run, read, password } = await deploy("saved", body);
    expect(await run("saved", circuit("c=m2 d=m3", body), 1)).toContain("-engine=tofu");
    await run("driven", circuit("c=m2 d=m3", body));
    expect(await run("saved", circuit("c=m2 d=m3", body))).toContain("No changes");
    expect(read("m3.password")).toBe(password);
  });
});
