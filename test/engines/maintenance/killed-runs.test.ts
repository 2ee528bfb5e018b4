/** Tests that the apply after a killed run loses no handler and ends the maintenance. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { change, inRoot, selectRunners, shop, takeLog, useProjects } from "./shop.ts";

const createProject = useProjects();

const kills = [
  { mode: "embedded", name: "drain", next: 1 },
  { mode: "embedded", name: "build", next: 2 },
  { mode: "embedded", name: "restart", next: 1 },
  { mode: "embedded", name: "ready", next: 2 },
  { mode: "driven", name: "drain", next: 1 },
  { mode: "driven", name: "build", next: 2, withChildren: true },
  { mode: "driven", name: "restart", next: 1, withChildren: true },
  { mode: "driven", name: "ready", next: 2 },
];

describe.each(selectRunners("embedded", "driven"))("$title", { timeout: 600_000 }, (runner) => {
  for (const { name, next, withChildren = false } of kills.filter(({ mode }) => mode === runner.mode)) {
    const title = `ends the maintenance with release ${next} after ${withChildren ? "all processes are" : "Conn3x is"} killed during ${name}`;
    test(title, async () => {
      const { logOf, configure, startApply, run } = createProject(runner);
      await logOf(shop());
      await configure(shop({ release: 2 }));
      writeFileSync(inRoot(`hang-${name}`), "");
      const killable = startApply();
      await expect
        .poll(() => existsSync(inRoot(`hang-${name}`)), { timeout: 120_000, interval: 20 })
        .toBe(false);
      await killable.kill(withChildren);
      const killed = takeLog();
      const log = await logOf(shop({ release: next }));
      expect(log.at(-1)).toBe("web1 ready");
      expect(readFileSync(inRoot("web1.unit"), "utf8")).toBe(String(next));
      if (next === 2 || change.indexOf(name) > 2)
        expect(next === 2 ? [...killed, ...log] : log).toContain("web1 restart");
      await run(0, "plan", "-detailed-exitcode");
    });
  }
});
