/** Tests renames without a `moved` block (rule C26) on local hosts. Each action appends to a log, which is the oracle. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { reusedProgram } from "../support/program.ts";
import { compileDirectory } from "./compile-directory.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();
const engines = findEngines();

const log = (text: string): string => `"echo ${text} >>\${path.cwd}/log"`;
const command = (name: string, more = "", settings = ""): string =>
  `step "${name}" {\n${more}\ncommand {\nrun = ${log("ran")}\n${settings}\n}\n}\n`;
const call = (name: string, more = ""): string => `module "${name}" {\nsource = "./app"\n${more}\n}\n`;
const circuit = (body: string, hosts = 'a = "m1"', name = "web"): string =>
  `circuit "${name}" {\nhosts = { ${hosts} }\nssh { transport = "local" }\n${body}\n}\n`;

function setUp(program: string, engine = engines[0]!) {
  const workspace = open(engine, { "app/main.circuit.hcl": `circuit "app" {\n${command("init")}}\n` });
  const { directory } = workspace;
  const start = (configuration: string): void => {
    workspace.write("main.circuit.hcl", configuration);
    workspace.write("log", "");
  };
  const readLog = (): string =>
    readFileSync(join(directory, "log"), "utf8").trim().split("\n").sort().join(" ");
  /** Returns the actions that the apply has run, and its output. */
  const apply = async (configuration: string, status = 0, ...options: readonly string[]) => {
    start(configuration);
    const args = ["apply", "-auto-approve", `-engine=${program}`, ...options];
    const result = await reusedProgram.run(args, { cwd: directory });
    const output = (result.stdout + result.stderr).replaceAll("│", "");
    expect(result.status, output).toBe(status);
    return { ran: readLog(), output };
  };
  return { workspace, directory, start, readLog, apply };
}

const findMoved = (output: string): string => /moved \{\n[^}]*\}/.exec(output)![0];
const findRemoved = (output: string): string => output.match(/removed \{\n[^}]*\}\s*\}/g)!.join("\n");

describe.each([{ name: "embedded", program: "embedded" }, ...engines])(
  "$name",
  { timeout: 300_000 },
  ({ program }) => {
    test("moves everything with a renamed host, but not to another machine", async () => {
      const { apply, directory } = setUp(program);
      const body = `step "config" {\nfile {\npath = "\${path.cwd}/\${host.address}"\ncontent = "x"\n}\nnotify = [handler.restart]\n}
      ${command("build", 'for_each = toset([for key in ["k"] : key])', "triggers = { config = step.config.revision }")}
      ${call("app")}
      step "entry" {\ncustom {\nname = "entry"\nread = "cat \${path.cwd}/entry-\${host.address}"
        create = "echo x >\${path.cwd}/entry-\${host.address}"\ndelete = ${log("deleted")}\n}\n}
      handler "restart" {\ncommand { run = ${log("restart")} }\n}
      maintenance "pool" {\nbefore "drain" {\ncommand { run = ${log("drain")} }\n}\nafter "enable" {\ncommand { run = ${log("enable")} }\n}\n}`;
      expect((await apply(circuit(body))).ran).toBe("enable ran ran restart");
      expect((await apply(circuit(body, 'b = "m1"'))).ran).toBe("");
      expect((await apply(circuit(body, 'c = "m1"'), 0, "-limit=c")).ran).toBe("");
      expect((await apply(circuit(body, 'c = "m1"'))).output).toContain("No changes");
      expect(readdirSync(directory).filter((name) => name.includes("renamed"))).toEqual([]);
      expect((await apply(circuit(body, 'd = "m2"'))).ran).toContain("ran ran restart");
      expect(existsSync(join(directory, "m1"))).toBe(false);
    });

    test("refuses a renamed command until one of the printed blocks is added", async () => {
      const { apply } = setUp(program);
      const hosts = 'a = "m1", b = "m2"';
      await apply(circuit(command("v1"), hosts));
      const renamed = command("v2", "", "timeout = 9");
      const { ran, output } = await apply(circuit(renamed, hosts), 1);
      expect([ran, output.match(/Renamed step would run again/g)!.length]).toEqual(["", 1]);
      expect((await apply(circuit(renamed, hosts), 1, "-step=v2")).output).toContain("from = step.v1");
      expect((await apply(circuit(renamed + findMoved(output), hosts))).ran).toBe("");
      const third = circuit(command("v3"), hosts);
      expect((await apply(third + findRemoved((await apply(third, 1)).output))).ran).toBe("ran ran");
    });

    test("moves a renamed host in a saved plan and in a rollout", async () => {
      const { apply, directory, start, readLog } = setUp(program);
      const run = async (...args: readonly string[]) =>
        (await reusedProgram.run([...args, `-engine=${program}`], { cwd: directory })).status;
      await apply(circuit(command("init")));
      start(circuit(command("init"), 'b = "m1"'));
      expect([await run("plan", "-out=saved"), await run("apply", "saved"), readLog()]).toEqual([0, 0, ""]);
      const rollout = circuit(`rollout { batch = 1 }\n${command("init")}`, 'c = "m1", d = "m2", e = "m3"');
      expect((await apply(rollout)).ran).toBe("ran ran");
    });

    test("refuses a renamed circuit or module call", async () => {
      const { apply } = setUp(program);
      const steps = command("first") + command("second");
      await apply(circuit(steps + call("one")));
      const site = (body: string) => circuit(steps + body, undefined, "site");
      const moved = findMoved((await apply(site(call("one")), 1)).output);
      expect((await apply(site(call("one") + moved))).ran).toBe("");
      const { output } = await apply(site(call("two")), 1);
      expect(findMoved(output)).toContain("module.two");
      expect((await apply(site(call("two")) + findRemoved(output))).ran).toBe("ran");
    });

    test("runs new keys, and accepts the rename of a guarded or failed command", async () => {
      const { apply } = setUp(program);
      const render = (key: string, last: string) =>
        circuit(
          command("keyed", `for_each = toset(["${key}"])`) +
            call("app", `for_each = toset(["${key}"])`) +
            command(`guarded_${key}`, "", 'unless = "true"') +
            last,
        );
      const failing = (name: string) =>
        `step "${name}" {\ncommand { run = "test -e \${path.cwd}/app/missing" }\n}\n`;
      expect((await apply(render("x", failing("old")), 1)).ran).toBe("ran ran");
      const { ran, output } = await apply(render("y", failing("new")), 1);
      expect(ran).toBe("ran ran");
      expect(output).not.toContain("Renamed");
    });
  },
);

test("treats another host_id at the same address as another machine", { timeout: 120_000 }, async () => {
  const { apply } = setUp("embedded");
  await apply(circuit(command("init"), 'a = { address = "m1", host_id = "1" }'));
  expect((await apply(circuit(command("init"), 'b = { address = "m1", host_id = "2" }'))).ran).toBe("ran");
});

test("keeps a run_once command with its renamed host", { timeout: 120_000 }, async () => {
  const { apply } = setUp("embedded");
  const step = command("migrate", "run_once = true");
  expect((await apply(circuit(step, 'a = "m1", b = "m2"'))).ran).toBe("ran");
  expect((await apply(circuit(step, 'z = "m1", b = "m2"'))).ran).toBe("");
});

test.each(withTitles(engines))(
  "%s refuses a rename in a direct run",
  { timeout: 300_000 },
  async (_, engine) => {
    const { workspace, directory, start, readLog } = setUp("embedded", engine);
    const apply = async (configuration: string, status = 0): Promise<string> => {
      start(configuration);
      await compileDirectory(directory);
      const result = await workspace.apply();
      expect(result.status, result.stdout + result.stderr).toBe(status);
      if (status !== 0) expect(result.stdout + result.stderr).toContain("Renamed step would run again");
      return readLog();
    };
    const keyed = (key: string) => command("keyed", `for_each = toset(["${key}"])`, 'cwd = "/"');
    expect(await apply(circuit(command("v1") + keyed("x")))).toBe("ran ran");
    expect(await apply(circuit(command("v1") + keyed("x"), 'b = "m1"'), 1)).toBe("");
    expect(await apply(circuit(command("v2") + keyed("x")), 1)).toBe("");
    const removed = "removed {\nfrom = conn3x_command.web__v1\nlifecycle {\ndestroy = false\n}\n}\n";
    expect(await apply(circuit(command("v2") + keyed("y")) + removed)).toBe("ran ran");
  },
);
