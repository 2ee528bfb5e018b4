/**
 * Tests `maintenance` blocks and the recovery of handlers under every engine (rules C13, C16 and C17). Each step,
 * handler and action appends a line to a log on the host, which is the only source of the results.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { type DemoHost, startDemoHost } from "../../src/cli/demo/host/demo-host.ts";
import { startKillable } from "../support/killable-run.ts";
import { bundleProgram, type Program } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

let program: Program;
let server: DemoHost;
beforeAll(async () => {
  program = await bundleProgram();
}, 120_000);
beforeEach(async () => {
  server = await startDemoHost({ password: "secret" });
});
afterEach(() => server.close());
const open = providerWorkspaces();

const inRoot = (name: string): string => join(server.root, name);

/** Returns a command that logs `HOST NAME`, and then fails or hangs if the test has created a file that asks for it. */
const logged = (name: string, suffix = ""): string =>
  `cd ${server.root}; echo \${host.name} ${name}${suffix} >>log; if [ -e hang-${name} ]; then rm hang-${name}; sleep 2; fi; ! [ -e fail-${name} ] && ! [ -e fail-${name}-\${host.name} ]`;

const command = (name: string, suffix = ""): string => `command { run = "${logged(name, suffix)}" }`;

interface Shop {
  readonly release?: number;
  readonly hosts?: readonly string[];
  /** The body of the `maintenance` block, or null to omit the block. */
  readonly maintenance?: string | null;
  /** More members of the circuit. */
  readonly more?: string;
}

const actions = (drain = command("drain")): string => `
    before "mute" {\n${command("mute")}\n}
    before "drain" {\n${drain}\n}
    after "healthy" {\n${command("healthy")}\n}
    after "ready" {\n${command("ready")}\n}`;

const circuit = (name: string, hosts: readonly string[], body: string): string => `
circuit "${name}" {
  hosts = { for name in ${JSON.stringify(hosts)} : name => { address = "127.0.0.1", port = ${server.port} } }
  ssh {
    user              = "${server.user}"
    password          = "secret"
    agent             = false
    host_key_checking = "off"
  }
  ${body}
}`;

const shop = ({ release = 1, hosts = ["web1"], maintenance = actions(), more = "" }: Shop = {}): string =>
  circuit(
    "shop",
    hosts,
    `step "build" {
    command {
      run      = "${logged("build")}"
      triggers = { release = "${release}" }
    }
  }
  step "unit" {
    file {
      path    = "${server.root}/\${host.name}.unit"
      content = "${release}"
    }
    notify = [handler.restart]
  }
  handler "restart" {\n${command("restart")}\n}
  ${maintenance === null ? "" : `maintenance "balancer" {\n${maintenance}\n}`}
  ${more}`,
  );

const change = ["mute", "drain", "build", "restart", "healthy", "ready"];
const on = (host: string, names: readonly string[]) => names.map((name) => `${host} ${name}`);
const web1 = (...names: readonly string[]) => on("web1", names);

/** Returns the lines that were logged since the last call. */
function takeLog(): readonly string[] {
  const text = existsSync(inRoot("log")) ? readFileSync(inRoot("log"), "utf8") : "";
  rmSync(inRoot("log"), { force: true });
  return text.split("\n").filter(Boolean);
}

const engines = withTitles(findEngines());
const runners = [
  { title: "embedded engine", mode: "embedded", engine: engines[0]![1] } as const,
  ...engines.flatMap(([title, engine]) => [
    { title: `${title} with -engine`, mode: "driven", engine } as const,
    { title: `plain ${title}`, mode: "plain", engine } as const,
  ]),
];

describe.each(runners)("$title", { timeout: 600_000 }, ({ mode, engine }) => {
  const env = { TF_CLI_CONFIG_FILE: "/dev/null" };
  const engineOption = mode === "driven" ? [`-engine=${engine.program}`] : [];

  function createProject() {
    const workspace = open(engine, {});
    const conn3x = async (...args: readonly string[]) => {
      const { status, stdout, stderr } = await program.run(args, { cwd: workspace.directory, env });
      return { status, output: (stdout + stderr).replace(/\s+/g, " ") };
    };
    async function run(status: number, ...args: readonly string[]): Promise<string> {
      const outcome =
        mode === "plain"
          ? await workspace
              .run([...args, "-no-color"])
              .then((one) => ({ ...one, output: one.stdout + one.stderr }))
          : await conn3x(...args, ...engineOption);
      expect(outcome.status, outcome.output).toBe(status);
      return outcome.output;
    }
    async function configure(text: string): Promise<void> {
      workspace.write("main.circuit.hcl", text);
      if (mode !== "plain") return;
      expect(await conn3x("compile")).toMatchObject({ status: 0 });
      if (text.includes("module ")) await run(0, "get");
    }
    /** Applies a configuration while the named commands fail, and returns the log of that run. */
    async function apply(text: string, ...failing: readonly string[]) {
      await configure(text);
      for (const name of failing) writeFileSync(inRoot(`fail-${name}`), "");
      const output = await run(failing.length === 0 ? 0 : 1, "apply", "-auto-approve");
      for (const name of failing) rmSync(inRoot(`fail-${name}`));
      return { log: takeLog(), output };
    }
    const logOf = async (text: string, ...failing: readonly string[]) => (await apply(text, ...failing)).log;
    return { workspace, conn3x, run, configure, apply, logOf };
  }

  test("runs the actions around an edit, reverted drift and the removal of a host", async () => {
    const { logOf, run } = createProject();
    expect(await logOf(shop())).toEqual(web1("build", "restart", "healthy", "ready"));
    expect(await logOf(shop({ release: 2 }))).toEqual(web1(...change));
    await run(0, "plan", "-detailed-exitcode");
    writeFileSync(inRoot("web1.unit"), "edited");
    expect(await logOf(shop({ release: 2 }))).toEqual(web1("mute", "drain", "restart", "healthy", "ready"));
    // The file must still exist when the host is drained.
    const drain = `command { run = "test -e ${server.root}/web1.unit && ${logged("drain", " $CONN3X_MAINTENANCE")}" }`;
    expect(await logOf(shop({ release: 2, maintenance: actions(drain) }))).toEqual([]);
    expect(await logOf(shop({ hosts: [] }))).toEqual(web1("mute", "drain removal"));
  });

  test("drains a host before it is destroyed", async () => {
    const { logOf, run } = createProject();
    await logOf(shop());
    await run(0, "destroy", "-auto-approve");
    expect(takeLog()).toEqual(web1("mute", "drain"));
  });

  // The embedded engine keeps a handler whose notifying step never started (rule C17).
  const lostRestart = mode === "embedded" ? [] : ["restart"];
  const recoveries = [
    { failing: "mute", old: ["healthy", "ready"], repeated: change },
    { failing: "drain", old: ["healthy", "ready"], repeated: change.slice(1) },
    { failing: "build", old: ["build", ...lostRestart, "healthy", "ready"], repeated: change.slice(2) },
    { failing: "restart", old: change.slice(2), repeated: change.slice(3) },
    { failing: "healthy", old: change, repeated: change.slice(4) },
    { failing: "ready", old: change, repeated: change.slice(5) },
  ];
  for (const { failing, old, repeated } of recoveries) {
    test(`returns the host to service with the old release after ${failing} fails`, async () => {
      const { apply, logOf, run, configure } = createProject();
      await logOf(shop());
      const failed = await apply(shop({ release: 2 }), failing);
      expect(failed.log).toEqual(web1(...change.slice(0, change.indexOf(failing) + 1)));
      if (mode !== "plain") {
        expect(failed.output).toContain('circuit "shop" have not succeeded on web1');
        await configure(shop());
        expect(await run(2, "plan", "-detailed-exitcode")).toContain(
          "because the host is still in maintenance",
        );
        expect(await run(2, "drift")).toContain("the host is still in maintenance");
      }
      expect(await logOf(shop())).toEqual(web1(...old));
      await run(0, "plan", "-detailed-exitcode");
    });

    test(`resumes the new release after ${failing} fails`, async () => {
      const { logOf } = createProject();
      await logOf(shop());
      await logOf(shop({ release: 2 }), failing);
      expect(await logOf(shop({ release: 2 }))).toEqual(web1(...repeated));
    });
  }

  for (const withChildren of { embedded: [false], driven: [false, true], plain: [] }[mode]) {
    for (const [i, name] of change.entries()) {
      for (const next of [1, 2]) {
        const title = `ends the maintenance with release ${next} after ${withChildren ? "all processes are" : "Conn3x is"} killed during ${name}`;
        test(title, async () => {
          const { logOf, configure, workspace, run } = createProject();
          await logOf(shop());
          await configure(shop({ release: 2 }));
          writeFileSync(inRoot(`hang-${name}`), "");
          const options = {
            cwd: workspace.directory,
            env: { ...env, PATH: process.env.PATH, HOME: tmpdir() },
          };
          const killable = startKillable(program.file, ["apply", "-auto-approve", ...engineOption], options);
          await expect
            .poll(() => existsSync(inRoot(`hang-${name}`)), { timeout: 120_000, interval: 20 })
            .toBe(false);
          await killable.kill(withChildren);
          const killed = takeLog();
          const log = await logOf(shop({ release: next }));
          expect(log.at(-1)).toBe("web1 ready");
          expect(readFileSync(inRoot("web1.unit"), "utf8")).toBe(String(next));
          if (next === 2 || i > 2) expect(next === 2 ? [...killed, ...log] : log).toContain("web1 restart");
          await run(0, "plan", "-detailed-exitcode");
        });
      }
    }
  }

  test("runs no action when an action is edited or the block is removed", async () => {
    const { logOf } = createProject();
    await logOf(shop());
    expect(await logOf(shop({ maintenance: actions(command("drain", " again")) }))).toEqual([]);
    expect(await logOf(shop({ maintenance: null }))).toEqual([]);
  });

  test("ignores changes that it does not watch", async () => {
    const { logOf } = createProject();
    const maintenance = `watch = [handler.restart]\n${actions()}`;
    const more = `step "motd" {\n${command("motd")}\n}`;
    await logOf(shop({ maintenance }));
    expect(await logOf(shop({ maintenance, more }))).toEqual(web1("motd"));
    expect(await logOf(shop({ maintenance, more, release: 2 }))).toEqual(web1(...change));
  });

  test("watches the steps and handlers of modules, and removed steps", async () => {
    const { logOf, workspace, run } = createProject();
    workspace.write(
      "app/main.circuit.hcl",
      `variable "text" {}\ncircuit "app" {
        step "file" {
          file {
            path    = "${server.root}/app"
            content = var.text
          }
          notify = [handler.reload]
        }
        handler "reload" {\n${command("reload")}\n}
      }`,
    );
    const more = (text: string) => `module "app" {\nsource = "./app"\ntext = "${text}"\n}`;
    const around = (...names: readonly string[]) => web1("mute", "drain", ...names, "healthy", "ready");
    await logOf(shop({ more: more("a") }));
    expect(await logOf(shop({ more: more("b") }))).toEqual(around("reload"));
    await run(
      0,
      "apply",
      "-auto-approve",
      '-replace=module.shop__app.conn3x_command_action.app__reload["web1"]',
    );
    expect(takeLog()).toEqual(around("reload"));
    expect(await logOf(shop())).toEqual(around());
  });

  test("skips an action whose condition is false, and nests two blocks", async () => {
    const { logOf } = createProject();
    const maintenance = actions(`when = false\n${command("drain")}`);
    const more = `maintenance "inner" {\nbefore "stop" {\n${command("stop")}\n}\nafter "start" {\n${command("start")}\n}\n}`;
    await logOf(shop({ maintenance, more }));
    expect(await logOf(shop({ maintenance, more, release: 2 }))).toEqual(
      web1("mute", "stop", "build", "restart", "start", "healthy", "ready"),
    );
  });

  test("does not drain a host in the apply that turns the condition false", async () => {
    const { logOf, apply } = createProject();
    const text = (release: number, when: boolean) =>
      shop({
        release,
        maintenance: `before "drain" {\nwhen = ${when}\n${command("drain")}\n}
          after "ready" {\nwhen = ${when}\n${command("ready")}\n}
          after "healthy" {\n${command("healthy")}\n}`,
      });
    await logOf(text(1, true));
    expect(await logOf(text(2, false))).toEqual(web1("build", "restart", "healthy"));
    const { output } = await apply(text(3, true));
    expect(output.includes("without being taken out of service")).toBe(mode !== "plain");
    expect(await logOf(text(4, true))).toEqual(web1("drain", "build", "restart", "ready", "healthy"));
  });

  test("runs a failed command or wait again after its triggers are reverted", async () => {
    const { logOf } = createProject();
    const wait = (release: number) =>
      `step "check" {\nwait_for {\ncommand = "${logged("check")}"\ntimeout = 1\ntriggers = { release = "${release}" }\n}\n}`;
    const text = (release: number) => shop({ maintenance: null, more: wait(release) });
    await logOf(text(1));
    await logOf(text(2), "check");
    expect(await logOf(text(1))).toEqual(web1("check"));
    expect(await logOf(text(1))).toEqual([]);
  });

  if (mode === "plain") return;

  const rollout = "rollout {\nbatch = 1\n}";
  const fleet = (hosts: readonly string[], release: number) =>
    circuit(
      "lb",
      ["lb1"],
      `step "members" {\ncommand {\nrun = "${logged("members")}"\ntriggers = { hosts = "${hosts}" }\n}\n}`,
    ) + shop({ hosts, release, more: `${rollout}\ndepends_on = [circuit.lb]` });

  test("drains a removed host before the load balancer drops it, and then rolls out", async () => {
    const { logOf } = createProject();
    await logOf(fleet(["web1", "web2", "web3"], 1));
    expect(await logOf(fleet(["web1", "web2"], 2), "drain-web3")).toEqual(on("web3", ["mute", "drain"]));
    const log = await logOf(fleet(["web1", "web2"], 2));
    expect(log.slice(0, 1)).toEqual(["web3 drain"]);
    expect(log).toContain("lb1 members");
    expect(log.filter((line) => /^web[12]/.test(line))).toEqual([
      ...on("web1", change),
      ...on("web2", change),
    ]);
  });

  test("starts a rollout with the host that is still in maintenance", async () => {
    const { logOf } = createProject();
    await logOf(fleet(["web1", "web2"], 1));
    await logOf(fleet(["web1", "web2"], 2), "build-web2");
    expect(await logOf(fleet(["web1", "web2"], 3))).toEqual([
      ...on("web2", change.slice(2)),
      ...on("web1", change),
    ]);
  });

  test("resumes a drained host before one whose drain has failed", async () => {
    const { logOf, configure, run } = createProject();
    await logOf(fleet(["web1", "web2"], 1));
    await logOf(fleet(["web1", "web2"], 2), "build-web2");
    await configure(fleet(["web1", "web2"], 3));
    writeFileSync(inRoot("fail-drain-web1"), "");
    await run(1, "apply", "-auto-approve", "-limit", "web1");
    rmSync(inRoot("fail-drain-web1"));
    takeLog();
    expect((await logOf(fleet(["web1", "web2"], 1)))[0]).toContain("web2");
  });

  const perRelease = (name: string, release: number, settings = "") =>
    `step "${name}" {\n${settings}\ncommand {\nrun = "${logged(name)}"\ntriggers = { release = "${release}" }\n}\n}`;
  const migration = (release: number) => perRelease("migrate", release, "run_once = true");
  const hosts = ["web1", "web2", "web3"];
  const afterBase = (baseHosts: readonly string[]) => (release: number) =>
    circuit("base", baseHosts, perRelease("base", release)) +
    shop({ hosts, release, more: `${rollout}\ndepends_on = [circuit.base]` });
  const twoMaintenances = (some: readonly string[]) => (release: number) =>
    circuit("base", some, `${rollout}\n${perRelease("base", release)}\nmaintenance "m" {\n${actions()}\n}`) +
    shop({ hosts: some, release, more: `${rollout}\ndepends_on = [circuit.base]` });
  const tolerant = (more: (release: number) => string) => (release: number) =>
    shop({ hosts, release, more: `rollout {\nmax_failures = 2\n}\n${more(release)}` });

  test.each([
    { cause: "a dependency fails on another host", text: afterBase(["db1"]), failing: "base" },
    { cause: "a dependency fails on the first host", text: afterBase(hosts), failing: "base-web1" },
    { cause: "a run_once step fails", text: tolerant(migration), failing: "migrate" },
    { cause: "the host of a run_once step fails", text: tolerant(migration), failing: "build-web1" },
  ])("drains no further host after $cause", async ({ text, failing }) => {
    const { logOf } = createProject();
    await logOf(text(1));
    const log = await logOf(text(2), failing);
    expect(log.filter((line) => /^web[23] (?!base)/.test(line))).toEqual([]);
    const returned = (await logOf(text(1))).filter((line) => line.endsWith("ready"));
    expect(returned).toEqual(log.includes("web1 drain") ? web1("ready") : []);
  });

  test.each([1, 2])("finishes the maintenance of a dependency first, with %i hosts", async (count) => {
    const { logOf } = createProject();
    const some = hosts.slice(0, count);
    const text = twoMaintenances(some);
    await logOf(text(1));
    expect(await logOf(text(2))).toEqual([
      ...some.flatMap((host) => on(host, ["mute", "drain", "base", "healthy", "ready"])),
      ...some.flatMap((host) => on(host, change)),
    ]);
  });

  test("warns if a run_once step postpones a drained host, and resumes that host next", async () => {
    const { logOf, configure, run, conn3x } = createProject();
    const text = (release: number) => shop({ hosts, release, more: `${rollout}\n${migration(release)}` });
    const warning = "More hosts than one batch will be out of service";
    await logOf(text(1));
    await logOf(text(2), "build-web3");
    expect(await run(0, "plan")).not.toContain(warning);
    await configure(text(1));
    const plan = await run(0, "plan");
    expect(plan).toContain(warning);
    expect(plan).toContain("web1, then web3, then web2");
    await conn3x("apply", "-auto-approve", "-limit", "web3");
    expect(takeLog().at(-1)).toBe("web3 ready");
    expect(await run(0, "plan")).not.toContain(warning);
  });

  test("starts with a host that is added again after its removal has failed", async () => {
    const { logOf, apply } = createProject();
    await logOf(fleet(["web1", "web2"], 1));
    await logOf(fleet(["web1"], 1), "drain");
    const { log, output } = await apply(fleet(["web1", "web2"], 2));
    expect(log).toEqual([...on("web2", change.slice(1)), ...web1(...change)]);
    expect(output).toContain("have not succeeded on web2");
  });

  test("warns if the block is removed while a host is drained", async () => {
    const { logOf, apply } = createProject();
    await logOf(shop());
    await logOf(shop({ release: 2 }), "build");
    expect((await apply(shop({ maintenance: null }))).output).toContain("without running them");
  });

  test("warns if a dependency would end the maintenance of a drained host", async () => {
    const { logOf, configure, run, conn3x } = createProject();
    const text = twoMaintenances(["web1", "web2"]);
    await logOf(text(1));
    await logOf(text(2), "build-web2");
    await configure(text(1));
    const plan = await run(0, "plan");
    expect(plan).toContain("may return a host to service too early");
    expect(plan).toContain("Rollout order for base: web2, then web1");
    const { output } = await conn3x("apply", "-auto-approve", "-step=shop/*");
    expect(takeLog(), output).toEqual([
      ...on("web2", ["build", ...lostRestart, "healthy", "ready"]),
      ...web1(...change),
    ]);
  });

  test("drains a single host before a dependency deletes an object", async () => {
    const { logOf } = createProject();
    const maintenance = actions(`command { run = "test -e ${server.root}/library && ${logged("drain")}" }`);
    const text = (release: number, step: string) =>
      circuit("base", ["web1"], `${step}\n${perRelease("base", 1)}`) +
      shop({ release, maintenance, more: `${rollout}\ndepends_on = [circuit.base]` });
    await logOf(text(1, `step "library" {\nfile {\npath = "${server.root}/library"\ncontent = ""\n}\n}`));
    expect(await logOf(text(2, ""))).toEqual(web1(...change));
  });

  test("does not name a step as a handler's reason if only its state changes", async () => {
    const { logOf, configure, run } = createProject();
    await logOf(shop());
    await logOf(shop({ release: 2 }), "restart");
    await configure(shop({ release: 2 }).replace("notify =", 'on_remove = "keep"\nnotify ='));
    expect(await run(0, "plan")).not.toContain("unit will change");
  });

  test("stops the other hosts at a failed run_once step without a rollout", async () => {
    const { logOf } = createProject();
    const text = circuit("shop", hosts, `${migration(1)}\n${perRelease("switch", 1)}`);
    expect(await logOf(text, "migrate")).toEqual(web1("migrate"));
  });

  test("warns if a plan replaces every host, and not if one stays", async () => {
    const { apply } = createProject();
    const warning = "No host will stay in service";
    await apply(fleet(["web1", "web2"], 1));
    expect((await apply(fleet(["web2", "web3"], 1))).output).not.toContain(warning);
    expect((await apply(fleet(["web1"], 1))).output).toContain(warning);
  });

  test("runs, renames and forgets a block by its name", async () => {
    const { logOf, run, configure } = createProject();
    await logOf(shop());
    writeFileSync(inRoot("fail-ready"), "");
    await run(1, "apply", "-auto-approve", "-replace=shop/balancer");
    rmSync(inRoot("fail-ready"));
    expect(takeLog()).toEqual(web1("mute", "drain", "healthy", "ready"));
    expect(await run(0, "apply", "-auto-approve")).toContain("the host is still in maintenance");
    expect(takeLog()).toEqual(web1("ready"));
    // The first destination is not configured, and the second one is also the name of a step.
    await run(0, "state", "mv", "shop/balancer", "shop/proxy");
    const renamed = shop().replace('"balancer"', '"unit"');
    await configure(renamed);
    expect(await run(1, "state", "mv", "shop/proxy", 'shop/other["a"]')).toContain("Remove the key");
    await run(0, "state", "mv", "shop/proxy", "shop/unit");
    expect(await logOf(renamed)).toEqual([]);
    expect(await run(1, "state", "rm", "shop/unit")).toContain(
      "instead: shop/maintenance.unit, shop/step.unit.",
    );
    await run(0, "state", "rm", "shop/maintenance.unit");
    expect(await logOf(renamed)).toEqual(web1("healthy", "ready"));
  });

  test("ignores -replace for a skipped step, but not for other steps", async () => {
    const { logOf, run } = createProject();
    await logOf(
      shop({ more: `step "off" {\nwhen = false\n${command("off")}\nnotify = [handler.restart]\n}` }),
    );
    for (const name of ["shop/off", 'conn3x_command.shop__off["web1"]'])
      expect(await run(0, "plan", "-detailed-exitcode", `-replace=${name}`)).toContain(
        "shop / off on web1 will not run",
      );
    await run(0, "apply", "-auto-approve", "-replace=shop/off", "-replace=shop/build");
    expect(takeLog()).toEqual(web1("mute", "drain", "build", "healthy", "ready"));
  });

  test.each([
    ['on_remove = "keep"', "", 'on_remove = "keep"'],
    ["keep_on_removal", "keep_on_removal = true", ""],
  ])("removes an unreachable host without predicting a failure, given %s", async (_, inCircuit, inStep) => {
    const { apply, run } = createProject();
    const body = `${inCircuit}
      step "build" {\n${command("build")}\n}
      step "data" {\n${inStep}\nfile {\npath = "${inRoot("data")}"\ncontent = host.facts.hostname\n}\n}`;
    await apply(circuit("shop", ["web1"], body));
    await server.close();
    const { output } = await apply(circuit("shop", [], body));
    expect(output).not.toContain("Removed host is unreachable");
    expect(await run(0, "state", "list")).toBe("");
  });

  test("names a failed action by its new name after state mv", async () => {
    const { apply, run } = createProject();
    await apply(shop());
    await run(0, "state", "mv", "shop/balancer/drain", "shop/balancer/leave");
    const { output } = await apply(shop({ release: 2 }).replace('"drain"', '"leave"'), "drain");
    expect(output).toContain("conn3x state rm shop/balancer/leave -limit web1");
  });

  test("gets past a stored command that no longer works by following the error", async () => {
    const { logOf, configure, run } = createProject();
    await logOf(shop({ maintenance: actions('command { run = "false" }') }));
    await configure(shop({ release: 2 }));
    const [, advice] = /run "conn3x (state rm [^"]+)"/.exec(await run(1, "apply", "-auto-approve"))!;
    await run(0, ...advice!.split(" "));
    takeLog();
    expect(await logOf(shop({ release: 2 }))).toEqual(web1(...change.slice(2)));
  });

  test("warns that a new block cannot drain ahead of the changes in the same plan", async () => {
    const { apply } = createProject();
    const warning = "Hosts will change without being taken out of service";
    await apply(shop({ maintenance: null }));
    const { output } = await apply(shop({ release: 2 }));
    expect(output).toContain(warning);
    expect(output).not.toContain("in maintenance");
    expect((await apply(shop({ release: 3 }))).output).not.toContain(warning);
  });

  if (mode !== "embedded") return;

  test("does not restart a service after a failure before its notifying step", async () => {
    const { logOf, apply } = createProject();
    await logOf(shop({ maintenance: null }));
    expect((await apply(shop({ maintenance: null, release: 2 }), "build")).output).not.toContain(
      "remain pending",
    );
    expect(await logOf(shop({ maintenance: null }))).toEqual(web1("build"));
  });

  test("counts a drain that has run as done, and the instances that a failure prevented as not applied", async () => {
    const { logOf, apply } = createProject();
    expect((await apply(shop(), "build")).output).toContain("7 not applied. 0 of 1 host changed.");
    await logOf(shop());
    const { output } = await apply(shop({ release: 2 }), "build");
    expect(output).toMatch(/4 not applied\. 1 of 1 host changed\. 2 maintenance actions ran\./);
  });

  test("does not drain a host for a step that needs no operation", async () => {
    const { logOf } = createProject();
    await logOf(shop());
    const more = `step "gone" {\nabsent { path = "${server.root}/none" }\nnotify = [handler.restart]\n}`;
    expect(await logOf(shop({ more }))).toEqual([]);
    expect(await logOf(shop())).toEqual([]);
  });

  test("includes the actions with -step, and warns if -target excludes them", async () => {
    const { logOf, configure, run } = createProject();
    await logOf(shop());
    await configure(shop({ release: 2 }));
    expect(await run(0, "plan", "-target=conn3x_file.shop__unit")).toContain("but excludes its actions");
    await run(0, "apply", "-auto-approve", "-step=unit");
    expect(takeLog()).toEqual(web1("mute", "drain", "restart", "healthy", "ready"));
  });
});
