import { describe, expect, test } from "vitest";
import { change, logged, selectRunners, shop, useProjects, web1 } from "./shop.ts";

const createProject = useProjects();

describe.each(selectRunners("embedded", "driven", "plain"))("$title", { timeout: 600_000 }, (runner) => {
  // The embedded engine keeps a handler whose notifying step never started (rule C17).
  const lostRestart = runner.mode === "embedded" ? [] : ["restart"];
  const recoveries = [
    { failing: "mute", old: ["healthy", "ready"], repeated: change },
    { failing: "drain", old: ["healthy", "ready"], repeated: change.slice(1) },
    {
      failing: "build",
      old: ["build", ...lostRestart, "healthy", "ready"],
      repeated: change.slice(2),
    },
    { failing: "restart", old: change.slice(2), repeated: change.slice(3) },
    { failing: "healthy", old: change, repeated: change.slice(4) },
    { failing: "ready", old: change, repeated: change.slice(5) },
  ];
  // An external engine fails in a handler or in a step. `rollouts.test.ts` lets it fail in a before action.
  const failures = { embedded: change, driven: ["restart"], plain: ["build"] }[runner.mode];
  for (const { failing, old, repeated } of recoveries.filter((one) => failures.includes(one.failing))) {
    test(`returns the host to service with the old release after ${failing} fails`, async () => {
      const { apply, logOf, run, configure } = createProject(runner);
      await logOf(shop());
      const failed = await apply(shop({ release: 2 }), failing);
      expect(failed.log).toEqual(web1(...change.slice(0, change.indexOf(failing) + 1)));
      if (runner.mode !== "plain") {
        const hasBegun = !["mute", "drain"].includes(failing);
        expect(failed.output).toContain(
          `circuit "shop" ${hasBegun ? "have not succeeded" : "failed"} on web1`,
        );
        expect(failed.output.includes("out of service")).toBe(hasBegun);
        await configure(shop());
        const plan = await run(2, "plan", "-detailed-exitcode");
        expect(plan).toContain("because the maintenance is unfinished");
        // The state does not show whether the drain was refused.
        expect(plan).not.toContain("in maintenance");
        expect(await run(2, "drift")).toContain("the maintenance is unfinished");
      }
      expect(await logOf(shop())).toEqual(web1(...old));
      await run(0, "plan", "-detailed-exitcode");
    });

    if (runner.mode !== "embedded") continue;

    test(`resumes the new release after ${failing} fails`, async () => {
      const { logOf } = createProject(runner);
      await logOf(shop());
      await logOf(shop({ release: 2 }), failing);
      expect(await logOf(shop({ release: 2 }))).toEqual(web1(...repeated));
    });
  }
});

describe.each(selectRunners("embedded"))("$title", { timeout: 600_000 }, (runner) => {
  test("runs a failed command or wait again after its triggers are reverted", async () => {
    const { logOf } = createProject(runner);
    const wait = (release: number) =>
      `step "check" {\nwait_for {\ncommand = "${logged("check")}"\ntimeout = 1\ntriggers = { release = "${release}" }\n}\n}`;
    const text = (release: number) => shop({ maintenance: null, more: wait(release) });
    await logOf(text(1));
    await logOf(text(2), "check");
    expect(await logOf(text(1))).toEqual(web1("check"));
    expect(await logOf(text(1))).toEqual([]);
  });

  test("does not restart a service after a failure before its notifying step", async () => {
    const { logOf, apply } = createProject(runner);
    await logOf(shop({ maintenance: null }));
    expect((await apply(shop({ maintenance: null, release: 2 }), "build")).output).not.toContain(
      "remain pending",
    );
    expect(await logOf(shop({ maintenance: null }))).toEqual(web1("build"));
  });

  test("counts a drain that has run as done, and the instances that a failure prevented as not applied", async () => {
    const { logOf, apply } = createProject(runner);
    expect((await apply(shop(), "build")).output).toContain("7 not applied. 0 of 1 host changed.");
    await logOf(shop());
    const { output } = await apply(shop({ release: 2 }), "build");
    expect(output).toMatch(/4 not applied\. 1 of 1 host changed\. 2 maintenance actions ran\./);
  });
});
