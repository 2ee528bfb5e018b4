/** Tests the order in which a rollout drains hosts and returns them to service. */
import { rmSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { change, fleet, inRoot, on, selectRunners, takeLog, useProjects, web1 } from "./shop.ts";

const createProject = useProjects();

describe.each(selectRunners("embedded", "driven"))("$title", { timeout: 600_000 }, (runner) => {
  test("drains a removed host before the load balancer drops it, and then rolls out", async () => {
    const { logOf } = createProject(runner);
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
});

describe.each(selectRunners("embedded"))("$title", { timeout: 600_000 }, (runner) => {
  test("starts a rollout with the host that is still in maintenance", async () => {
    const { logOf } = createProject(runner);
    await logOf(fleet(["web1", "web2"], 1));
    await logOf(fleet(["web1", "web2"], 2), "build-web2");
    expect(await logOf(fleet(["web1", "web2"], 3))).toEqual([
      ...on("web2", change.slice(2)),
      ...on("web1", change),
    ]);
  });

  test("resumes a drained host before one whose drain has failed", async () => {
    const { logOf, configure, run } = createProject(runner);
    await logOf(fleet(["web1", "web2"], 1));
    await logOf(fleet(["web1", "web2"], 2), "build-web2");
    await configure(fleet(["web1", "web2"], 3));
    writeFileSync(inRoot("fail-drain-web1"), "");
    await run(1, "apply", "-auto-approve", "-limit", "web1");
    rmSync(inRoot("fail-drain-web1"));
    takeLog();
    expect((await logOf(fleet(["web1", "web2"], 1)))[0]).toContain("web2");
  });

  test("starts with a host that is added again after its removal has failed", async () => {
    const { logOf, apply } = createProject(runner);
    await logOf(fleet(["web1", "web2"], 1));
    await logOf(fleet(["web1"], 1), "drain");
    const { log, output } = await apply(fleet(["web1", "web2"], 2));
    // The removal has deleted the record of the block, so `mute` counts as new and runs again.
    expect(log).toEqual([...on("web2", change), ...web1(...change)]);
    expect(output).toContain("have not succeeded on web2");
  });
});
