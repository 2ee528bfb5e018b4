/** Checks that a handler runs only after a step has changed the host, and whenever that is in doubt (rule C15). */
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { builtProgram, reusedProgram as program } from "../support/program.ts";
import { applyWith, type Runner } from "./apply-with.ts";
import { findEngines } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();
const engines = findEngines();
const cases = [
  { engine: engines[0]!, name: "conn3x", runner: "embedded" as Runner },
  ...engines.flatMap((engine) =>
    (["saved", "driven"] as const).map((runner) => ({ engine, name: engine.name, runner })),
  ),
];

const notify = "notify = [handler.load]";
const file = (name: string, content = "x", path = name): string =>
  `step "${name}" {\n${notify}\nfile {\npath = "\${path.cwd}/${path}"\ncontent = "${content}"\n}\n}\n`;
const command = (name: string, run: string, settings: string, more = notify): string =>
  `step "${name}" {\n${more}\ncommand {\ncwd = path.cwd\nrun = "${run}"\n${settings}\n}\n}\n`;
const creating = (name: string, run = `touch ${name}`, more = notify): string =>
  command(name, run, `creates = "\${path.cwd}/${name}"`, more);
const guarded = (version: number): string =>
  command("guarded", "touch done", `unless = "test -e done"\ntriggers = { version = ${version} }`);
const read = (name: string): string =>
  `step "${name}" {\nread_file {\npath = "\${path.cwd}/source"\nsensitive = false\n}\n}\n`;
const circuit = (steps = "", action = "echo >>runs", later = ""): string =>
  `circuit "c" {\nhosts = { h = "h" }\nssh {\ntransport = "local"\n}\n${steps}${file("base")}${later}handler "load" {\ncommand {\ncwd = path.cwd\nrun = "${action}"\n}\n}\n}\n`;

/** A step that keeps the apply waiting for as long as the file `hold` exists. */
const gate = (version: number): string =>
  command(
    "gate",
    "touch waiting; while [ -e hold ]; do sleep 0.1; done",
    `triggers = { v = ${version} }`,
    "",
  );

const handlerAddress = 'conn3x_command_action.c__load["h"]';

describe.each(cases)("$name, $runner", { timeout: 300_000 }, ({ engine, runner }) => {
  async function setUp(steps = "") {
    // Other tests apply on this machine at the same time, and would find or delete the change records of this one.
    const env = { CONN3X_DEMO_ROOT: mkdtempSync(join(tmpdir(), "conn3x-records-")) };
    onTestFinished(() => rmSync(env.CONN3X_DEMO_ROOT, { recursive: true }));
    const workspace = open(engine, { source: "x" }, env);
    const path = (name: string): string => join(workspace.directory, name);
    const run = applyWith(program, engine, workspace, runner, env);
    const countRuns = (): number => readFileSync(path("runs"), "utf8").length;
    /** Returns the number of times that the handler has run. */
    const apply = async (text: string, status = 0, ...args: readonly string[]): Promise<number> => {
      workspace.write("runs", "");
      await run(text, status, ...args);
      return countRuns();
    };
    expect(await apply(circuit(steps))).toBe(1);
    return { workspace, env, path, run, apply, countRuns };
  }

  test("does not run for a new command that is skipped, or for an adopted file", async () => {
    const { workspace, run, apply, countRuns } = await setUp();
    for (const name of ["cache", "old", "runs"]) workspace.write(name, name === "old" ? "x" : "");
    const output = await run(circuit(creating("cache")));
    expect(countRuns()).toBe(0);
    if (runner !== "saved") expect(output).toContain("0 of 1 host changed");
    const adopted = creating("cache") + file("old");
    expect(await apply(circuit(adopted))).toBe(0);
    expect(await apply(circuit(adopted + creating("new")))).toBe(1);
  });

  test("does not run for a skipped command with a new trigger, an equal read, a rename or a new order", async () => {
    const { apply } = await setUp(guarded(1) + file("conf"));
    expect(await apply(circuit(guarded(2) + file("conf")))).toBe(0);
    expect(await apply(circuit(guarded(2) + read("in") + file("conf", "${step.in.content}")))).toBe(0);
    expect(await apply(circuit(guarded(2) + file("renamed", "x", "conf")))).toBe(0);
    expect(await apply(circuit(file("renamed", "x", "conf") + guarded(2)))).toBe(0);
    expect(await apply(circuit(file("again", "y", "conf") + guarded(2)))).toBe(1);
  });

  test("runs with -replace, and if it is tainted or pending", async () => {
    const { workspace, apply } = await setUp(guarded(1));
    expect(await apply(circuit(guarded(2)), 0, `-replace=${handlerAddress}`)).toBe(1);
    expect(await workspace.run(["taint", handlerAddress])).toMatchObject({ status: 0 });
    expect(await apply(circuit(guarded(3)))).toBe(1);
    expect(await apply(circuit(guarded(3) + creating("half", "touch half; false")), 1)).toBe(0);
    expect(await apply(circuit(guarded(3) + creating("half")))).toBe(1);
  });

  test("runs after a failed attempt of a command that is then skipped", async () => {
    const { apply } = await setUp();
    const retried = creating("first", "touch first; false", `${notify}\nretries {\ninterval = "1ms"\n}`);
    expect(await apply(circuit(retried))).toBe(1);
    const failing = circuit(retried + creating("second", "touch second; false"));
    expect(await apply(failing, 1, "-target=conn3x_command.c__second")).toBe(0);
    expect(await apply(failing)).toBe(1);
  });

  test("runs if an earlier step has written the new file, or an applied step gets a notify", async () => {
    const { apply } = await setUp();
    const writer = (more: string) => creating("early", "touch early; printf x >late", more);
    expect(await apply(circuit(writer("") + file("late")))).toBe(1);
    expect(await apply(circuit(writer(notify) + file("late")))).toBe(1);
  });

  test.runIf(runner !== "embedded")("runs with a new action, and with create_before_destroy", async () => {
    const { apply } = await setUp(guarded(1));
    expect(await apply(circuit(guarded(2), "echo >> runs"))).toBe(1);
    const spread = "depends_on = [handler.load]\nlifecycle {\ncreate_before_destroy = true\n}";
    const later = creating("last", "touch last", spread);
    expect(await apply(circuit(guarded(3), "echo >> runs", later))).toBe(1);
  });

  /** Kills an apply at its gate, and discards the state that it may have saved. */
  async function kill(
    { workspace, env, path }: Awaited<ReturnType<typeof setUp>>,
    text: string,
  ): Promise<void> {
    const state = readFileSync(path("terraform.tfstate"), "utf8");
    const options = { cwd: workspace.directory, env };
    const waitAtGate = () => vi.waitUntil(() => existsSync(path("waiting")), { timeout: 120_000 });
    rmSync(path("waiting"));
    workspace.write("hold", "");
    workspace.write("main.circuit.hcl", text);
    if (runner === "embedded") {
      const script = '"$@" & while [ ! -e waiting ]; do sleep 0.1; done; kill -9 $!; wait';
      const args = [process.execPath, builtProgram.file, "apply", "-auto-approve"];
      await builtProgram.spawn("sh", ["-c", script, "sh", ...args], options);
    } else {
      expect(await program.run(["compile"], options)).toMatchObject({ status: 0 });
      expect(await workspace.plan()).toMatchObject({ status: 2 });
      const { pid, result } = workspace.start(["apply", "tfplan"]);
      await waitAtGate();
      process.kill(pid, "SIGKILL");
      await result;
      workspace.write("terraform.tfstate", state);
    }
    rmSync(path("hold"));
  }

  test.each([
    ["a command that is now skipped", creating("new"), creating("new")],
    ["a command that has been edited since", creating("new"), creating("new", "touch ./new")],
    ["a file that is now equal", file("new"), file("new")],
  ])("runs after a killed first apply of %s", async (_, killed, next) => {
    const project = await setUp(gate(1));
    await kill(project, circuit(killed + gate(2)));
    expect(await project.apply(circuit(next + gate(2)))).toBe(1);
    // The evidence of the killed run ends with that apply.
    project.workspace.write("cache", "");
    expect(await project.apply(circuit(next + gate(2) + creating("cache")))).toBe(0);
  });

  test.runIf(runner === "saved")("runs if a saved plan is applied again after a kill", async () => {
    const project = await setUp(guarded(1) + gate(1));
    const { workspace, countRuns } = project;
    workspace.write("runs", "");
    const edited = command("guarded", "touch done2", 'unless = "test -e done2"');
    await kill(project, circuit(edited + gate(2)));
    expect(await workspace.apply("tfplan")).toMatchObject({ status: 0 });
    expect(countRuns()).toBe(1);
  });

  test.runIf(runner === "saved")("runs if a person makes the change of a saved plan first", async () => {
    const { workspace, countRuns } = await setUp(file("conf"));
    workspace.write("main.circuit.hcl", circuit(file("conf", "y")));
    await program.run(["compile"], { cwd: workspace.directory });
    await workspace.plan();
    workspace.write("conf", "y");
    workspace.write("runs", "");
    expect(await workspace.apply("tfplan")).toMatchObject({ status: 0 });
    expect(countRuns()).toBe(1);
  });
});
