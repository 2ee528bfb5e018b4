/** Tests the applies that follow a change for which the `maintenance` block was excluded. */
import { describe, expect, test } from "vitest";
import { change, inRoot, selectRunners, shop, takeLog, useProjects, web1 } from "./shop.ts";

const createProject = useProjects();

describe.each(selectRunners("embedded", "driven", "plain"))("$title", { timeout: 600_000 }, (runner) => {
  test("does not drain a host again after the advice of a refused drain was followed", async () => {
    const { apply, logOf, run } = createProject(runner);
    await logOf(shop());
    const { output } = await apply(shop({ release: 2 }), "drain");
    const advice = /-limit=\S+\s+-exclude=[\w/]+/.exec(output)![0].split(/\s+/);
    expect(advice).toEqual(["-limit=web1", "-exclude=shop/balancer"]);
    const options = runner.mode === "plain" ? ["-target=conn3x_command_action.shop__restart"] : advice;
    await run(0, "apply", "-auto-approve", ...options);
    expect(takeLog()).toEqual(web1("build", "restart"));
    expect(await logOf(shop({ release: 2 }))).toEqual(web1("healthy", "ready"));
    await run(0, "plan", "-detailed-exitcode");
    expect(await logOf(shop({ release: 3 }))).toEqual(web1(...change));
  });
});

describe.each(selectRunners("embedded"))("$title", { timeout: 600_000 }, (runner) => {
  const extra = (content: string) =>
    `step "extra" {\nfile {\npath = "${inRoot("extra")}"\ncontent = "${content}"\n}\n}`;

  test.each([
    { title: "an edit, and now nothing", excluded: () => extra("2"), next: () => extra("2"), drains: false },
    { title: "a removal, and now nothing", excluded: () => "", next: () => "", drains: false },
    { title: "an edit, and now a removal", excluded: () => extra("2"), next: () => "", drains: true },
    {
      title: "an edit, and now a step without an operation",
      excluded: () => extra("2"),
      next: () => `${extra("2")}\nstep "gone" {\nabsent { path = "${inRoot("none")}" }\n}`,
      drains: false,
    },
  ])("drains only for a coming change: $title", async ({ excluded, next, drains }) => {
    const { configure, logOf, run } = createProject(runner);
    await logOf(shop({ more: extra("1") }));
    await configure(shop({ more: excluded() }));
    await run(0, "apply", "-auto-approve", "-exclude=shop/balancer");
    expect(takeLog()).toEqual([]);
    expect(await logOf(shop({ more: next() }))).toEqual(
      drains ? web1("mute", "drain", "healthy", "ready") : [],
    );
    await run(0, "plan", "-detailed-exitcode");
  });
});
