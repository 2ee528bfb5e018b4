/** Tests which changes run the actions of a `maintenance` block. */
import { writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import {
  actions,
  change,
  circuit,
  command,
  inRoot,
  logged,
  perRelease,
  selectRunners,
  shop,
  takeLog,
  useProjects,
  web1,
  withKeyFile,
} from "./shop.ts";

const createProject = useProjects();

describe.each(selectRunners("embedded", "driven"))("$title", { timeout: 600_000 }, (runner) => {
  test("runs the actions around an edit, reverted drift and the removal of a host", async () => {
    const { logOf, run } = createProject(runner);
    expect(await logOf(shop())).toEqual(web1("build", "restart", "healthy", "ready"));
    expect(await logOf(shop({ release: 2 }))).toEqual(web1(...change));
    await run(0, "plan", "-detailed-exitcode");
    writeFileSync(inRoot("web1.unit"), "edited");
    expect(await logOf(shop({ release: 2 }))).toEqual(web1("mute", "drain", "restart", "healthy", "ready"));
    // The file must still exist when the host is drained.
    const drain = `command { run = "test -e ${inRoot("web1.unit")} && ${logged("drain", " $CONN3X_MAINTENANCE")}" }`;
    expect(await logOf(shop({ release: 2, maintenance: actions(drain) }))).toEqual([]);
    expect(await logOf(shop({ hosts: [] }))).toEqual(web1("mute", "drain removal"));
  });

  test("watches the steps and handlers of modules, and removed steps", async () => {
    const { logOf, workspace, run } = createProject(runner);
    workspace.write(
      "app/main.circuit.hcl",
      `variable "text" {}\ncircuit "app" {
        step "file" {
          file {
            path    = "${inRoot("app")}"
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
});

describe.each(selectRunners("embedded"))("$title", { timeout: 600_000 }, (runner) => {
  test("drains a host before it is destroyed", async () => {
    const { logOf, run } = createProject(runner);
    await logOf(shop());
    await run(0, "destroy", "-auto-approve");
    expect(takeLog()).toEqual(web1("mute", "drain"));
  });

  test("ignores changes that it does not watch", async () => {
    const { logOf } = createProject(runner);
    const maintenance = `watch = [handler.restart]\n${actions()}`;
    const more = `step "motd" {\n${command("motd")}\n}`;
    await logOf(shop({ maintenance }));
    expect(await logOf(shop({ maintenance, more }))).toEqual(web1("motd"));
    expect(await logOf(shop({ maintenance, more, release: 2 }))).toEqual(web1(...change));
  });

  test("skips an action whose condition is false, and nests two blocks", async () => {
    const { logOf } = createProject(runner);
    const maintenance = actions(`when = false\n${command("drain")}`);
    const more = `maintenance "inner" {\nbefore "stop" {\n${command("stop")}\n}\nafter "start" {\n${command("start")}\n}\n}`;
    await logOf(shop({ maintenance, more }));
    expect(await logOf(shop({ maintenance, more, release: 2 }))).toEqual(
      web1("mute", "stop", "build", "restart", "start", "healthy", "ready"),
    );
  });

  test("runs no action when an action is edited or the block is removed", async () => {
    const { logOf } = createProject(runner);
    await logOf(shop());
    expect(await logOf(shop({ maintenance: actions(command("drain", " again")) }))).toEqual([]);
    expect(await logOf(shop({ maintenance: null }))).toEqual([]);
  });

  test("does not drain a host in the apply that turns the condition false", async () => {
    const { logOf } = createProject(runner);
    const text = (release: number, when: boolean) =>
      shop({
        release,
        maintenance: `before "drain" {\nwhen = ${when}\n${command("drain")}\n}
          after "ready" {\nwhen = ${when}\n${command("ready")}\n}
          after "healthy" {\n${command("healthy")}\n}`,
      });
    await logOf(text(1, true));
    expect(await logOf(text(2, false))).toEqual(web1("build", "restart", "healthy"));
    expect(await logOf(text(3, true))).toEqual(web1("drain", "build", "restart", "ready", "healthy"));
    expect(await logOf(text(4, true))).toEqual(web1("drain", "build", "restart", "ready", "healthy"));
  });

  test("does not drain a host for a step that needs no operation", async () => {
    const { logOf } = createProject(runner);
    await logOf(shop());
    const more = `step "gone" {\nabsent { path = "${inRoot("none")}" }\nnotify = [handler.restart]\n}`;
    expect(await logOf(shop({ more }))).toEqual([]);
    expect(await logOf(shop())).toEqual([]);
  });

  test("includes the actions with -step, and warns if -target excludes them", async () => {
    const { logOf, configure, run } = createProject(runner);
    await logOf(shop());
    await configure(shop({ release: 2 }));
    expect(await run(0, "plan", "-target=conn3x_file.shop__unit")).toContain("but excludes its actions");
    await run(0, "apply", "-auto-approve", "-step=unit");
    expect(takeLog()).toEqual(web1("mute", "drain", "restart", "healthy", "ready"));
    await configure(shop({ release: 3 }).replace(/step "build".*?(?=step "unit")/s, ""));
    const refusal = await run(1, "plan", "-step=unit");
    expect(refusal).toContain("Add -step=build to include it.");
    expect(refusal).not.toContain("-exclude");
  });
});

describe.each(selectRunners("driven", "plain"))("$title", { timeout: 600_000 }, (runner) => {
  test("refuses a new block together with a change, and accepts them one after the other", async () => {
    const { logOf, configure, run } = createProject(runner);
    await logOf(shop({ maintenance: null }));
    await configure(shop({ release: 2 }));
    expect(await run(1, "apply", "-auto-approve")).toContain("Cannot take hosts out of service");
    expect(takeLog()).toEqual([]);
    expect(await logOf(shop())).toEqual(web1("healthy", "ready"));
    expect(await logOf(shop({ release: 2 }))).toEqual(web1(...change));
  });

  test("refuses them with a key file too, but accepts a new circuit beside a change", async () => {
    const { logOf, configure, run } = createProject(runner);
    await logOf(withKeyFile(shop({ maintenance: null })));
    await configure(withKeyFile(shop({ release: 2 })));
    expect(await run(1, "apply", "-auto-approve")).toContain("Cannot take hosts out of service");
    expect(takeLog()).toEqual([]);
    const blog = circuit(
      "blog",
      ["web1"],
      `depends_on = [circuit.shop]\n${perRelease("blog", 1)}\nmaintenance "balancer" {\n${actions()}\n}`,
    );
    const log = await logOf(withKeyFile(shop({ release: 2, maintenance: null }) + blog));
    expect(log).toEqual(web1("build", "restart", "blog", "healthy", "ready"));
  });
});
