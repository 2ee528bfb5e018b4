/** Tests the warnings about `maintenance` blocks, and the commands that take their names. */
import { rmSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import {
  actions,
  change,
  circuit,
  command,
  fleet,
  hosts,
  inRoot,
  migration,
  on,
  rollout,
  selectRunners,
  shop,
  stopHost,
  takeLog,
  twoMaintenances,
  useProjects,
  web1,
} from "./shop.ts";

const createProject = useProjects();

describe.each(selectRunners("embedded", "driven"))("$title", { timeout: 600_000 }, (runner) => {
  test("warns if the block is removed while a host is drained", async () => {
    const { logOf, apply } = createProject(runner);
    await logOf(shop());
    await logOf(shop({ release: 2 }), "build");
    expect((await apply(shop({ maintenance: null }))).output).toContain("without running them");
  });
});

describe.each(selectRunners("embedded"))("$title", { timeout: 600_000 }, (runner) => {
  test("ignores -replace for a skipped step, but not for other steps", async () => {
    const { logOf, run } = createProject(runner);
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

  test("removes an unreachable host without predicting a failure if its objects are kept", async () => {
    const { apply, run } = createProject(runner);
    const body = `
      step "build" {\n${command("build")}\n}
      step "data" {\non_remove = "keep"\nfile {\npath = "${inRoot("data")}"\ncontent = host.facts.hostname\n}\n}`;
    await apply(circuit("shop", ["web1"], body));
    await stopHost();
    const { output } = await apply(circuit("shop", [], body));
    expect(output).not.toContain("Failed to read a removed host");
    expect(await run(0, "state", "list")).toBe("");
  });

  test("gets past a stored command that no longer works by following the error", async () => {
    const { logOf, configure, run } = createProject(runner);
    await logOf(shop({ maintenance: actions('command { run = "false" }') }));
    await configure(shop({ release: 2 }));
    const output = await run(1, "apply", "-auto-approve");
    expect(output).toContain("after an apply without other changes");
    expect(output).not.toContain("state rm");
    await logOf(shop());
    expect(await logOf(shop({ release: 2 }))).toEqual(web1(...change));
  });

  test("does not name a step as a handler's reason if only its state changes", async () => {
    const { logOf, configure, run } = createProject(runner);
    await logOf(shop());
    await logOf(shop({ release: 2 }), "restart");
    await configure(shop({ release: 2 }).replace("notify =", 'on_remove = "keep"\nnotify ='));
    expect(await run(0, "plan")).not.toContain("unit will change");
  });

  test("warns if a run_once step postpones a drained host, and resumes that host next", async () => {
    const { logOf, configure, run, conn3x } = createProject(runner);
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

  test("warns if a dependency would end the maintenance of a drained host", async () => {
    const { logOf, configure, run, conn3x } = createProject(runner);
    const text = twoMaintenances(["web1", "web2"]);
    await logOf(text(1));
    await logOf(text(2), "build-web2");
    await configure(text(1));
    const plan = await run(0, "plan");
    expect(plan).toContain("may return a host to service too early");
    expect(plan).toContain("Rollout order for base: web2, then web1");
    const { output } = await conn3x("apply", "-auto-approve", "-step=shop/*");
    expect(takeLog(), output).toEqual([...on("web2", ["build", "healthy", "ready"]), ...web1(...change)]);
  });

  test("warns if a plan replaces every host, and not if one stays", async () => {
    const { apply } = createProject(runner);
    const warning = "No host will stay in service";
    // Hosts with the same address would count as renamed.
    const machines = (...hosts: string[]) =>
      fleet(hosts, 1).replaceAll("{ address =", "{ host_id = name, address =");
    await apply(machines("web1", "web2"));
    expect((await apply(machines("web2", "web3"))).output).not.toContain(warning);
    // All hosts share one directory, and a new machine would not have the file of the former web1.
    rmSync(inRoot("web1.unit"));
    expect((await apply(machines("web1"))).output).toContain(warning);
  });

  test("runs, renames and forgets a block by its name", async () => {
    const { logOf, run, configure } = createProject(runner);
    await logOf(shop());
    writeFileSync(inRoot("fail-ready"), "");
    await run(1, "apply", "-auto-approve", "-replace=shop/balancer");
    rmSync(inRoot("fail-ready"));
    expect(takeLog()).toEqual(web1("mute", "drain", "healthy", "ready"));
    expect(await run(0, "apply", "-auto-approve")).toContain("the maintenance is unfinished");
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

  test("skips a failed action that is renamed", async () => {
    const { logOf } = createProject(runner);
    await logOf(shop());
    await logOf(shop({ release: 2 }), "drain");
    expect(await logOf(shop({ release: 2 }).replace('"drain"', '"leave"'))).toEqual(web1(...change.slice(2)));
  });
});
