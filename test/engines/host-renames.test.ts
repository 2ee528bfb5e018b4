/**
 * Checks that a new or renamed host repeats no command and resets no file under any engine (rule C26). Each command
 * appends the address of its host to a log, which is the oracle.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith, type Runner } from "./apply-with.ts";
import { findEngines } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

const command = (name: string, more = "", text = name): string =>
  `step "${name}" {\n${more}\ncommand {\nrun = "echo ${text} >>\${path.cwd}/log"\n}\n}\n`;
const data = (more: string, name: string): string =>
  `step "data" {\n${more}\nfile {\npath = "\${path.cwd}/${name}"\ncontent = "initial"\n}\ndrift {\nignore = ["content"]\n}\n}\n`;
const call = (name: string, more = ""): string => `module "${name}" {\nsource = "./${name}"\n${more}\n}\n`;
const circuit = (hosts: string, body: string): string =>
  `circuit "web" {\nhosts = { ${hosts} }\nssh { transport = "local" }\n${body}\n}\n`;
const computed = (key = "k"): string => `for_each = toset([for key in ["${key}"] : key])`;
const moved = (from: string, to: string): string => `moved {\nfrom = host.${from}\nto = host.${to}\n}\n`;

describe.each(findEngines())("$name", { timeout: 300_000 }, (engine) => {
  function setUp() {
    const workspace = open(engine, {
      "app/main.circuit.hcl": `circuit "app" {\n${command("init")}}\n`,
      "seed/main.circuit.hcl": `circuit "seed" {\n${data("", "seed-${host.address}")}}\n`,
    });
    const read = (name: string): string => readFileSync(join(workspace.directory, name), "utf8");
    /** Returns the commands that have run, and the output on one line. */
    const apply = async (runner: Runner, text: string, status = 0) => {
      workspace.write("log", "");
      const output = await applyWith(program, engine, workspace, runner)(text, status);
      return { ran: read("log").trim().split("\n").sort().join(" "), output: output.replace(/[\s│]+/g, " ") };
    };
    return { workspace, read, apply };
  }

  test.each([
    ["its address", "m1"],
    ["a new address", "m2"],
  ])("moves the computed keys of a renamed host with %s, or refuses", async (_, address) => {
    const { workspace, read, apply } = setUp();
    const render = (hosts: string, more: string) =>
      circuit(hosts.replace(/"m\d"/, '{ address = $&, host_id = "1" }'), data(computed(), "data") + more);
    const loops = command("build", computed()) + call("app", computed());
    expect((await apply("saved", render('a = "m1"', loops))).ran).toBe("build init");
    workspace.write("data", "filled");
    const renamed = render(`b = "${address}"`, loops + moved("a", "b"));
    const { output } = await apply("saved", renamed, 1);
    expect(output).toContain("conn3x apply -engine=");
    expect([(await apply("driven", renamed)).ran, read("data")]).toEqual(["", "filled"]);
    expect((await apply("saved", renamed)).output).toContain("No changes");
    // The old block does not stand in the way of later changes.
    const rekeyed = command("build", computed("l")) + call("app", computed("l")) + moved("a", "b");
    expect((await apply("saved", render(`b = "${address}"`, rekeyed))).ran).toBe("build init");
  });

  test("refuses to reset the files of a renamed host until each has a moved block", async () => {
    const { workspace, read, apply } = setUp();
    await apply("embedded", circuit('a = "m1"', data(computed(), "data")));
    workspace.write("data", "filled");
    const renamed = circuit('b = "m2"', data(computed(), "data") + moved("a", "b"));
    expect((await apply("saved", renamed, 1)).output).toContain("Cannot move all instances");
    const exact = 'moved {\nfrom = conn3x_file.web__data["a/k"]\nto = conn3x_file.web__data["b/k"]\n}\n';
    await apply("saved", renamed + exact);
    expect(read("data")).toBe("filled");
  });

  test.each([
    ["loop", command("build", computed())],
    ["module", call("app")],
  ])("refuses to repeat the command of a %s for a host that is renamed without a block", async (_, body) => {
    const { apply } = setUp();
    await apply("embedded", circuit('a = "m1"', body));
    const { ran, output } = await apply("saved", circuit('b = "m1"', body), 1);
    expect([ran, output]).toEqual(["", expect.stringContaining("Renamed step would run again")]);
    expect((await apply("driven", circuit('b = "m1"', body))).ran).toBe("");
    expect((await apply("embedded", circuit('c = "m1"', body))).ran).toBe("");
  });

  const migrate = command("migrate", "run_once = true", "${host.address}");

  test.each(["saved", "driven"] as const)("%s: keeps a run_once command on its host", async (runner) => {
    const { apply } = setUp();
    expect((await apply(runner, circuit('web9 = "m9"', migrate))).ran).toBe("m9");
    const both = 'web9 = "m9", web10 = "m10"';
    const { ran, output } = await apply(runner, circuit(both, migrate), 1);
    expect([ran, output]).toEqual(["", expect.stringContaining('batch = "100%"')]);
    expect((await apply("embedded", circuit(both, migrate))).ran).toBe("");
    const rollout = 'rollout {\nfirst = ["web9"]\nbatch = "100%"\n}\n';
    expect((await apply(runner, circuit(both, rollout + migrate))).ran).toBe("");
    // As under the embedded engine, the step moves if its host leaves. It runs because its text has the new address.
    expect((await apply(runner, circuit('web10 = "m10", web11 = "m11"', migrate))).ran).toBe("m10");
    for (const block of ["", moved("web10", "www")])
      expect((await apply(runner, circuit('www = "m10", web11 = "m11"', migrate + block), 1)).ran).toBe("");
  });

  test("keeps the files of a run_once module on their host", async () => {
    const { workspace, apply } = setUp();
    const seed = call("seed", "run_once = true");
    await apply("saved", circuit('web9 = "m9"', seed));
    const { output } = await apply("saved", circuit('web9 = "m9", web10 = "m10"', seed), 1);
    expect(output).toContain("would move to another host");
    expect(existsSync(join(workspace.directory, "seed-m9"))).toBe(true);
  });
});
